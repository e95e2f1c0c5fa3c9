import { randomUUID } from 'node:crypto';
import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import { userInitiated } from '../lifecycle/stop.js';
import { beginTerminate } from '../lifecycle/terminate.js';
import type { GroupInstance, ScalingActivity, ScalingGroup } from '../model/scaling-group.js';
import { nextLaunch, nextTermination, type Termination } from './decide.js';
import { launchInstance } from './membership.js';

/** The reconciliation interval (ms). AWS takes minutes; this is much shorter so that a test notices a process that was not suspended. */
const everyMs = 500;

/** The delay after a failed launch (ms), so that a template that cannot boot does not launch two instances per second. */
const retryMs = 10_000;

/** The number of activities kept, which is one page of `DescribeScalingActivities`. */
const keptActivities = 100;

/** Keeps a group at its desired capacity until it is deleted or the cloud stops. Errors go to the cloud's background failures. */
export async function maintain(context: Context, group: ScalingGroup): Promise<void> {
  const { work, clock, store } = context;
  while (!work.signal.aborted && store.scalingGroups.get(group.name) === group) {
    work.queue(group.arn, `scale ${group.name}`, () => reconcile(context, group));
    await work.caughtUp(group.arn);
    await clock.delay(everyMs, work.signal);
  }
}

/** Runs one reconciliation pass of an Auto Scaling group, which terminates at most one instance and launches at most one. */
async function reconcile(context: Context, group: ScalingGroup): Promise<void> {
  for (const instance of group.instances.values()) observe(context, group, instance);
  group.checkedAt = context.clock.now();
  const termination = nextTermination(group);
  if (termination !== undefined) terminate(context, group, termination);
  if (group.state === 'deleting' && group.instances.size === 0)
    context.store.scalingGroups.delete(group.name);
  const location = nextLaunch(group, context.clock.now());
  if (location === undefined) return;
  const cause = 'the group has fewer instances than its desired capacity';
  try {
    const id = await launchInstance(context, group, location);
    record(context, group, { description: `Launching a new EC2 instance: ${id}`, cause });
  } catch (error) {
    group.launchAfter = context.clock.now() + retryMs;
    record(context, group, {
      description: 'Launching a new EC2 instance',
      cause,
      error: errorMessage(error),
    });
  }
}

function observe(context: Context, group: ScalingGroup, instance: GroupInstance): void {
  const state = context.store.instances.get(instance.id)?.state;
  const now = context.clock.now();
  switch (instance.lifecycle) {
    case 'Pending':
      if (state === 'pending') return;
      instance.lifecycle = 'InService';
      instance.inServiceAt = now;
      if (state !== 'running') group.launchAfter = now + retryMs;
      return;
    case 'InService':
      if (!group.suspended.has('HealthCheck') && failsHealthCheck(context, group, instance))
        instance.health = 'Unhealthy';
      return;
    case 'Terminating':
      if (state === 'terminated') group.instances.delete(instance.id);
  }
}

/**
 * An instance that is not running is unhealthy at once; a failed status check counts only after the grace period:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/health-check-grace-period.html. On AWS a root volume replacement may or may not
 * last long enough to fail the status check. Here it always does.
 */
function failsHealthCheck(
  { store, clock }: Context,
  { settings, checkedAt }: ScalingGroup,
  { id, inServiceAt }: GroupInstance,
): boolean {
  const instance = store.instances.get(id);
  if (instance?.state !== 'running') return true;
  if (clock.now() < inServiceAt + settings.graceSeconds * 1000) return false;
  const tasks = store.rootTasks.all().filter(({ instanceId }) => instanceId === id);
  return (
    instance.systemDown === true ||
    tasks.some(({ state, completeTime = 0 }) => state === 'in-progress' || completeTime >= checkedAt)
  );
}

/** Terminates a group's instance. As on AWS, EC2's termination protection does not prevent this. */
function terminate(context: Context, group: ScalingGroup, { instance, cause }: Termination): void {
  instance.lifecycle = 'Terminating';
  const state = context.store.instances.get(instance.id)?.state;
  if (state !== 'terminated' && state !== 'shutting-down')
    beginTerminate(context, instance.id, userInitiated);
  record(context, group, { description: `Terminating EC2 instance: ${instance.id}`, cause });
}

function record({ clock }: Context, group: ScalingGroup, activity: Omit<ScalingActivity, 'at' | 'id'>): void {
  const newest = { ...activity, id: randomUUID(), at: clock.now() };
  group.activities = [newest, ...group.activities].slice(0, keptActivities);
}
