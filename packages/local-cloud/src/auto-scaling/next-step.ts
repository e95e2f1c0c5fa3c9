import type { Instance } from '../model/instance.js';
import type { GroupInstance, LifecycleState, ScalingGroup } from '../model/scaling-group.js';
import { awaitsTermination } from './decide.js';
import { hooksFor, resultOfWait } from './hooks.js';

/** A step of one instance through its group's lifecycle. */
export type Step =
  | { readonly kind: 'enter'; readonly state: LifecycleState }
  | { readonly kind: 'reject'; readonly reason: string }
  | { readonly kind: 'shut-down' }
  | { readonly kind: 'remove' };

/** The instance's state in EC2, and the time in milliseconds since the epoch. */
export interface Observation {
  readonly state: Instance['state'];
  readonly now: number;
}

/** The shortest stay in `Pending` and `EnteringStandby` (ms), so that a caller that does not wait for the next state fails. */
const shortestStayMs = 1000;

const enter = (state: LifecycleState): Step => ({ kind: 'enter', state });

/** The next step of an instance, if one is due. A launch or termination that has begun continues whatever is suspended. Pure. */
export function nextStep(group: ScalingGroup, instance: GroupInstance, seen: Observation): Step | undefined {
  switch (instance.lifecycle) {
    case 'Pending':
      return leavePending(group, instance, seen);
    case 'Pending:Wait':
      return leaveLaunchWait(instance, seen);
    case 'Pending:Proceed':
      return enter('InService');
    case 'InService':
      return leaveService(group, instance);
    case 'EnteringStandby':
      return hasStayed(instance, seen) ? enter('Standby') : undefined;
    case 'Standby':
      return undefined;
    case 'Terminating:Wait':
      return leaveTerminationWait(group, instance, seen);
    case 'Terminating':
    case 'Terminating:Proceed':
      return continueTermination(group, instance, seen);
  }
}

function hasStayed({ since }: GroupInstance, { now }: Observation): boolean {
  return now >= since + shortestStayMs;
}

/** An instance that fails to start or to return from standby is terminated, even while `Terminate` is suspended. */
function leavePending(group: ScalingGroup, instance: GroupInstance, seen: Observation): Step | undefined {
  if (seen.state === 'pending' || !hasStayed(instance, seen)) return undefined;
  if (seen.state !== 'running' || instance.health === 'Unhealthy')
    return { kind: 'reject', reason: 'The instance became unhealthy before it was in service.' };
  const waits = instance.awaitsHooks && hooksFor(group, 'Pending:Wait').length > 0;
  return enter(waits ? 'Pending:Wait' : 'InService');
}

function leaveLaunchWait({ actions }: GroupInstance, { now }: Observation): Step | undefined {
  const result = resultOfWait(actions, now);
  if (result === 'ABANDON') return { kind: 'reject', reason: 'A lifecycle action was abandoned.' };
  return result === 'CONTINUE' ? enter('Pending:Proceed') : undefined;
}

function leaveService({ suspended }: ScalingGroup, instance: GroupInstance): Step | undefined {
  return awaitsTermination(instance) && !suspended.has('Terminate') ? enter('Terminating') : undefined;
}

function leaveTerminationWait(
  group: ScalingGroup,
  { actions }: GroupInstance,
  { now }: Observation,
): Step | undefined {
  const isOver = group.state === 'deleting' || resultOfWait(actions, now) !== undefined;
  return isOver ? enter('Terminating:Proceed') : undefined;
}

/** A forced deletion skips the hooks: https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks.html */
function continueTermination(
  group: ScalingGroup,
  { awaitsHooks }: GroupInstance,
  { state }: Observation,
): Step | undefined {
  if (awaitsHooks && group.state === 'active' && hooksFor(group, 'Terminating:Wait').length > 0)
    return enter('Terminating:Wait');
  if (state === 'shutting-down') return undefined;
  return { kind: state === 'terminated' ? 'remove' : 'shut-down' };
}
