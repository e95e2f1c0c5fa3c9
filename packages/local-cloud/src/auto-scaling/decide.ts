import type { GroupInstance, GroupSettings, ScalingGroup } from '../model/scaling-group.js';

/** An instance to terminate, with the cause to record in the scaling activity. */
export interface Termination {
  readonly instance: GroupInstance;
  readonly cause: string;
}

/** The instances that count towards the desired capacity. Pure. */
function activeInstances({ instances }: ScalingGroup): readonly GroupInstance[] {
  return [...instances.values()].filter(({ lifecycle }) => lifecycle !== 'Terminating');
}

/**
 * The instance that a group terminates next, if any. A forced deletion ignores suspended processes:
 * https://docs.aws.amazon.com/autoscaling/ec2/userguide/suspend-resume-considerations.html. Pure.
 */
export function nextTermination(group: ScalingGroup): Termination | undefined {
  const active = activeInstances(group);
  const [oldest] = active;
  if (oldest === undefined) return undefined;
  if (group.state === 'deleting') return { instance: oldest, cause: 'the group is being deleted' };
  if (group.suspended.has('Terminate')) return undefined;
  const unhealthy = active.find(({ health }) => health === 'Unhealthy');
  if (unhealthy !== undefined && !group.suspended.has('ReplaceUnhealthy'))
    return { instance: unhealthy, cause: 'the instance is unhealthy' };
  if (active.length <= group.settings.desired) return undefined;
  const [fullest = oldest] = active.toSorted((a, b) => countIn(active, b.zone) - countIn(active, a.zone));
  return { instance: fullest, cause: 'the group has more instances than its desired capacity' };
}

/**
 * Returns the zone and subnet for an Auto Scaling group's next launch, if one is needed. The zone with the fewest instances is chosen.
 * Pure.
 */
export function nextLaunch(group: ScalingGroup, now: number): GroupSettings['locations'][number] | undefined {
  const { state, suspended, launchAfter, settings } = group;
  const active = activeInstances(group);
  if (state === 'deleting' || suspended.has('Launch') || now < launchAfter) return undefined;
  if (active.length >= settings.desired) return undefined;
  return settings.locations.toSorted((a, b) => countIn(active, a.zone) - countIn(active, b.zone))[0];
}

function countIn(instances: readonly GroupInstance[], zone: string): number {
  return instances.filter((instance) => instance.zone === zone).length;
}
