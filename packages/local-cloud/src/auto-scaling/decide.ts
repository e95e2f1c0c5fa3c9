import type { GroupInstance, GroupSettings, LaunchSource, ScalingGroup } from '../model/scaling-group.js';

/** An instance to terminate, with the cause to record in the scaling activity. */
export interface Termination {
  readonly instance: GroupInstance;
  readonly cause: string;
}

/** The place and the purpose of a launch. */
export interface Launch {
  readonly location: GroupSettings['locations'][number];
  readonly rebalances: boolean;
}

/** Whether an instance is in one of the three states of termination. Pure. */
export function isTerminating({ lifecycle }: GroupInstance): boolean {
  return lifecycle.startsWith('Terminating');
}

/**
 * The instances that count towards the desired capacity and the balance of zones. Those in standby count towards neither:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/as-enter-exit-standby.html
 */
function activeInstances({ instances }: ScalingGroup): readonly GroupInstance[] {
  return [...instances.values()].filter(
    ({ lifecycle }) => lifecycle === 'InService' || lifecycle.startsWith('Pending'),
  );
}

/**
 * The instance that a group terminates next, if any. Suspending `Terminate` protects only instances in service, and none from a forced
 * deletion: https://docs.aws.amazon.com/autoscaling/ec2/userguide/suspend-resume-considerations.html. Pure.
 */
export function nextTermination(group: ScalingGroup): Termination | undefined {
  if (group.state === 'deleting') {
    const instance = [...group.instances.values()].find((one) => !isTerminating(one));
    return instance && { instance, cause: 'the group is being deleted' };
  }
  const active = activeInstances(group);
  const suspended = group.suspended.has('Terminate');
  const unhealthy = active.find(({ health }) => health === 'Unhealthy');
  if (unhealthy !== undefined && !suspended && !group.suspended.has('ReplaceUnhealthy'))
    return { instance: unhealthy, cause: 'the instance is unhealthy' };
  // An instance that rebalances the zones displaces another only once it is in service.
  const counted = active.filter((one) => one.rebalances !== true && !awaitsTermination(one));
  if (counted.length <= group.settings.desired) return undefined;
  const instance = inTerminationOrder(group.settings, counted).find(
    ({ lifecycle }) => !suspended || lifecycle !== 'InService',
  );
  return instance && { instance, cause: 'the group has more instances than its desired capacity' };
}

/** Whether an instance's termination was requested, and has been held back because `Terminate` was suspended. Pure. */
export function awaitsTermination({ lifecycle, activity }: GroupInstance): boolean {
  return lifecycle === 'InService' && activity !== undefined;
}

/**
 * Sorts instances by the default termination policy, which knows nothing of their software:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-termination-policies.html. Among equals the oldest comes first,
 * whereas AWS goes by the billing hour.
 */
function inTerminationOrder(
  settings: GroupSettings,
  instances: readonly GroupInstance[],
): readonly GroupInstance[] {
  const crowding = ({ zone }: GroupInstance): number =>
    hasZone(settings, zone) ? countIn(instances, zone) : instances.length + 1;
  const recency = ({ source }: GroupInstance): number => rankSource(source, settings.source);
  return instances.toSorted((a, b) => crowding(b) - crowding(a) || recency(a) - recency(b));
}

/** Ranks a source that the group no longer uses lowest, and the versions of its template by their number. */
function rankSource(source: LaunchSource | undefined, current: LaunchSource): number {
  if (source?.kind !== current.kind || source.name !== current.name) return 0;
  return source.kind === 'template' ? Number(source.version) : 1;
}

/**
 * A group's next launch, if one is needed. It goes to the zone with the fewest instances that has not just refused one:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/auto-scaling-benefits.html. Pure.
 */
export function nextLaunch(group: ScalingGroup, now: number): Launch | undefined {
  const { state, suspended, launchAfter, zoneLaunchAfter, settings } = group;
  if (state === 'deleting' || suspended.has('Launch') || now < launchAfter) return undefined;
  const active = activeInstances(group);
  const all = [...group.instances.values()];
  // AWS does not say how it breaks a tie. Here a successor avoids the zone of the instance that it replaces.
  const [location] = settings.locations
    .filter(({ zone }) => now >= (zoneLaunchAfter.get(zone) ?? 0))
    .toSorted(
      (a, b) =>
        countIn(active, a.zone) - countIn(active, b.zone) || countIn(all, a.zone) - countIn(all, b.zone),
    );
  if (location === undefined) return undefined;
  if (active.length < settings.desired) return { location, rebalances: false };
  return needsRebalancing(group, location.zone) ? { location, rebalances: true } : undefined;
}

/** Rebalancing moves one instance at a time, for which AWS may exceed the maximum size. It launches even while `Terminate` is suspended. */
function needsRebalancing(group: ScalingGroup, emptiestZone: string): boolean {
  const { settings, suspended } = group;
  const active = activeInstances(group);
  if (suspended.has('AZRebalance') || active.length !== settings.desired) return false;
  if (active.some(({ lifecycle }) => lifecycle !== 'InService')) return false;
  const fewest = countIn(active, emptiestZone);
  return active.some(({ zone }) => !hasZone(settings, zone) || countIn(active, zone) > fewest + 1);
}

/** Whether a group launches instances in a zone. Pure. */
export function hasZone({ locations }: GroupSettings, zone: string): boolean {
  return locations.some((location) => location.zone === zone);
}

function countIn(instances: readonly GroupInstance[], zone: string): number {
  return instances.filter((instance) => instance.zone === zone).length;
}
