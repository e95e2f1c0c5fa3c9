import type { Context } from '../context.js';
import { errorMessage } from '../error-message.js';
import { userInitiated } from '../lifecycle/stop.js';
import { beginTerminate } from '../lifecycle/terminate.js';
import type { GroupInstance, ScalingGroup } from '../model/scaling-group.js';
import { ApiError } from '../protocol/error.js';
import { type Launch, nextLaunch, nextTermination } from './decide.js';
import { launchInstance } from './membership.js';
import { nextStep, type Step } from './next-step.js';
import { beginTermination, endActivity, enterState, recordActivity } from './transitions.js';

/** The reconciliation interval (ms). AWS takes minutes; this is much shorter so that a test notices a process that was not suspended. */
const everyMs = 500;

/** The delay after a failed launch (ms), so that a template that cannot boot does not launch two instances per second. */
const retryMs = 10_000;

/** The errors of RunInstances that concern one zone, so that a launch in another may succeed. */
const zoneErrors = new Set([
  'InsufficientInstanceCapacity',
  'InsufficientFreeAddressesInSubnet',
  'Unsupported',
]);

/** Keeps a group at its desired capacity until it is deleted or the cloud stops. Errors go to the cloud's background failures. */
export async function maintain(context: Context, group: ScalingGroup): Promise<void> {
  const { work, clock, store } = context;
  while (!work.signal.aborted && store.scalingGroups.get(group.name) === group) {
    work.queue(group.arn, `scale ${group.name}`, () => reconcile(context, group));
    await work.caughtUp(group.arn);
    await clock.delay(everyMs, work.signal);
  }
}

/** Runs one reconciliation pass of an Auto Scaling group. It moves each instance on, then scales in and out by at most one instance. */
async function reconcile(context: Context, group: ScalingGroup): Promise<void> {
  for (const instance of group.instances.values()) {
    checkHealth(context, group, instance);
    const state = context.store.instances.get(instance.id)?.state ?? 'terminated';
    const step = nextStep(group, instance, { state, now: context.clock.now() });
    if (step !== undefined) takeStep(context, group, instance, step);
  }
  group.checkedAt = context.clock.now();
  const termination = nextTermination(group);
  if (termination !== undefined) beginTermination(context, group, termination);
  if (group.state === 'deleting' && group.instances.size === 0)
    context.store.scalingGroups.delete(group.name);
  const launch = nextLaunch(group, context.clock.now());
  if (launch !== undefined) await tryLaunch(context, group, launch);
}

function takeStep(context: Context, group: ScalingGroup, instance: GroupInstance, step: Step): void {
  switch (step.kind) {
    case 'enter':
      enterState(context, group, instance, step.state);
      return;
    case 'reject':
      group.launchAfter = context.clock.now() + retryMs;
      instance.health = 'Unhealthy';
      endActivity(context, instance, { status: 'Cancelled', message: step.reason });
      beginTermination(context, group, { instance, cause: 'the instance failed to enter service' });
      return;
    case 'shut-down':
      instance.awaitsHooks = false;
      // As on AWS, EC2's termination protection does not prevent this.
      beginTerminate(context, instance.id, userInitiated);
      return;
    case 'remove':
      endActivity(context, instance, { status: 'Successful' });
      group.instances.delete(instance.id);
  }
}

async function tryLaunch(context: Context, group: ScalingGroup, launch: Launch): Promise<void> {
  const description = 'Launching a new EC2 instance';
  const cause = launch.rebalances
    ? "the group's zones are unbalanced"
    : 'the group has fewer instances than its desired capacity';
  try {
    const instance = await launchInstance(context, group, launch);
    instance.activity = recordActivity(context, group, {
      description: `${description}: ${instance.id}`,
      cause,
    });
  } catch (error) {
    const at = context.clock.now();
    if (error instanceof ApiError && zoneErrors.has(error.code))
      group.zoneLaunchAfter.set(launch.location.zone, at + retryMs);
    else group.launchAfter = at + retryMs;
    const end = { at, status: 'Failed', message: errorMessage(error) } as const;
    recordActivity(context, group, { description, cause, end });
  }
}

function checkHealth(context: Context, group: ScalingGroup, instance: GroupInstance): void {
  if (instance.lifecycle !== 'InService' || group.suspended.has('HealthCheck')) return;
  if (failsHealthCheck(context, group, instance)) instance.health = 'Unhealthy';
}

/**
 * An instance that is not running is unhealthy at once; a failed status check counts only after the grace period:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/health-check-grace-period.html. On AWS a root volume replacement may or may not
 * last long enough to fail the status check. Here it always does.
 */
function failsHealthCheck(
  { store, clock }: Context,
  { settings, checkedAt }: ScalingGroup,
  { id, since }: GroupInstance,
): boolean {
  const instance = store.instances.get(id);
  if (instance?.state !== 'running') return true;
  if (clock.now() < since + settings.graceSeconds * 1000) return false;
  const tasks = store.rootTasks.all().filter(({ instanceId }) => instanceId === id);
  return (
    instance.systemDown === true ||
    tasks.some(({ state, completeTime = 0 }) => state === 'in-progress' || completeTime >= checkedAt)
  );
}
