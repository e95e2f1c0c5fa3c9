import type { ActionResult, LifecycleAction, LifecycleHook, ScalingGroup } from '../model/scaling-group.js';

/** The state in which instances wait for the hooks of each transition. */
const waitStates = {
  'autoscaling:EC2_INSTANCE_LAUNCHING': 'Pending:Wait',
  'autoscaling:EC2_INSTANCE_TERMINATING': 'Terminating:Wait',
} as const;

/** The hooks that an instance waits for in a lifecycle state. Pure. */
export function hooksFor({ hooks }: ScalingGroup, state: string): readonly LifecycleHook[] {
  return [...hooks.values()].filter(({ transition }) => waitStates[transition] === state);
}

/** The longest wait that heartbeats can achieve, in seconds: https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks.html. Pure. */
export function globalTimeoutSeconds({ heartbeatSeconds }: LifecycleHook): number {
  return Math.min(48 * 3600, 100 * heartbeatSeconds);
}

/** The result of a lifecycle action, which is its hook's default after a timeout; undefined while the action is active. Pure. */
export function resultOf(action: LifecycleAction, now: number): ActionResult | undefined {
  const { hook, startedAt, heartbeatAt, result } = action;
  const expiresAt = Math.min(
    heartbeatAt + hook.heartbeatSeconds * 1000,
    startedAt + globalTimeoutSeconds(hook) * 1000,
  );
  return result ?? (now >= expiresAt ? hook.defaultResult : undefined);
}

/** The result of an instance's wait; undefined while it lasts. One abandoned action ends the others. Pure. */
export function resultOfWait(actions: readonly LifecycleAction[], now: number): ActionResult | undefined {
  const results = actions.map((action) => resultOf(action, now));
  if (results.includes('ABANDON')) return 'ABANDON';
  return results.includes(undefined) ? undefined : 'CONTINUE';
}
