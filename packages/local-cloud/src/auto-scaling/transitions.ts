import { randomUUID } from 'node:crypto';
import type { Context } from '../context.js';
import type { GroupInstance, LifecycleState, ScalingActivity, ScalingGroup } from '../model/scaling-group.js';
import { awaitsTermination, type Termination } from './decide.js';
import { hooksFor } from './hooks.js';

/** The number of activities kept, which is one page of `DescribeScalingActivities`. */
const keptActivities = 100;

/** Adds an activity to a group's history, and returns it. */
export function recordActivity(
  { clock }: Context,
  group: ScalingGroup,
  activity: Omit<ScalingActivity, 'at' | 'id'>,
): ScalingActivity {
  const newest = { ...activity, id: randomUUID(), at: clock.now() };
  group.activities = [newest, ...group.activities].slice(0, keptActivities);
  return newest;
}

/** Ends an instance's unfinished activity, if it has one. */
export function endActivity(
  { clock }: Context,
  instance: GroupInstance,
  end: Omit<NonNullable<ScalingActivity['end']>, 'at'>,
): void {
  if (instance.activity !== undefined) instance.activity.end = { ...end, at: clock.now() };
  instance.activity = undefined;
}

/** Moves an instance to a lifecycle state. A wait state starts an action for each hook, and a lasting state ends the activity. */
export function enterState(
  context: Context,
  group: ScalingGroup,
  instance: GroupInstance,
  state: LifecycleState,
): void {
  const now = context.clock.now();
  instance.lifecycle = state;
  instance.since = now;
  instance.awaitsHooks = state === 'Terminating';
  instance.actions = hooksFor(group, state).map((hook) => ({ hook, startedAt: now, heartbeatAt: now }));
  if (state !== 'InService' && state !== 'Standby') return;
  instance.rebalances = false;
  endActivity(context, instance, { status: 'Successful' });
}

/** Records the termination of an instance as its activity, and cancels the activity that it had. */
export function recordTermination(
  context: Context,
  group: ScalingGroup,
  { instance, cause }: Termination,
): ScalingActivity {
  endActivity(context, instance, { status: 'Cancelled', message: 'The instance is being terminated.' });
  const description = `Terminating EC2 instance: ${instance.id}`;
  instance.activity = recordActivity(context, group, { description, cause });
  return instance.activity;
}

/** Begins a termination that the group has decided on. The instance keeps running until a later pass, and until its hooks have ended. */
export function beginTermination(context: Context, group: ScalingGroup, termination: Termination): void {
  if (!awaitsTermination(termination.instance)) recordTermination(context, group, termination);
  enterState(context, group, termination.instance, 'Terminating');
}
