import { z } from 'zod';

/** The Auto Scaling processes that the strategy `group` keeps suspended. It resumes only one of the first two at a time, for one call. */
export const groupProcesses = [
  'Launch',
  'Terminate',
  'AlarmNotification',
  'AZRebalance',
  'HealthCheck',
  'InstanceRefresh',
  'ReplaceUnhealthy',
  'ScheduledActions',
] as const;

/** The Auto Scaling group of a plan with the strategy `group`, as it was at planning time. */
export interface PlannedGroup {
  readonly name: string;
  /** The launch template version or launch configuration of the successors, as {@link ObservedScalingGroup.source} names it. */
  readonly source: string;
  readonly min: number;
  readonly desired: number;
  /** The ids of its instances. Any other one is a successor. */
  readonly instances: readonly string[];
}

/** Validates a {@link PlannedGroup}. */
export const plannedGroupSchema: z.ZodType<PlannedGroup> = z.strictObject({
  name: z.string().min(1),
  source: z.string().min(1),
  min: z.int().nonnegative(),
  desired: z.int().positive(),
  instances: z.array(z.string().min(1)),
});

/** The state of an Auto Scaling group. Like all cloud reads, it is eventually consistent. */
export interface ObservedScalingGroup {
  readonly name: string;
  readonly min: number;
  readonly desired: number;
  readonly zones: readonly string[];
  /** The launch template version or launch configuration that it would launch now, as a noun phrase. Equal texts mean the same one. */
  readonly source: string;
  /** The image that it would launch now. */
  readonly image: string;
  readonly suspended: readonly string[];
  readonly instances: readonly GroupInstance[];
  /** The reasons why its members cannot be replaced now, such as an instance refresh. Each is a clause with its remedy. */
  readonly blockers: readonly string[];
  /** The cause of its last failed launch, if it lacks an instance. */
  readonly launchFailure?: string;
}

/** An instance of an Auto Scaling group. */
export interface GroupInstance {
  readonly id: string;
  readonly zone: string;
  /** The state that AWS reports, such as `Pending:Wait`, `InService`, `Standby` or `Terminating`. */
  readonly lifecycle: string;
  /** Present if the group has marked it as unhealthy. */
  readonly isUnhealthy?: true;
  /** The launch template version or launch configuration from which it was launched. */
  readonly source: string;
  /** Omitted until EC2 lists the instance. */
  readonly machine?: { readonly image: string; readonly address: string };
  /** The name of its member, or why that is not known yet. */
  readonly member: { readonly name: string } | { readonly because: string };
}

/** Whether an instance is on its way out of its group. Pure. */
export function isLeaving({ lifecycle }: Pick<GroupInstance, 'lifecycle'>): boolean {
  return /^(?:Terminat|Detach)/.test(lifecycle);
}

/** How many instances a group has beyond its desired capacity, which it would terminate by its own choice. Negative if it would launch. Pure. */
export function countSurplus({
  instances,
  desired,
}: {
  readonly instances: readonly Pick<GroupInstance, 'lifecycle'>[];
  readonly desired: number;
}): number {
  return instances.filter((one) => !isLeaving(one) && !one.lifecycle.endsWith('Standby')).length - desired;
}

/** The difference between the fullest and the emptiest of `zones`, if instances run in `used`. Pure. */
export function measureImbalance(zones: readonly string[], used: readonly string[]): number {
  const counts = [...new Set([...zones, ...used])].map((zone) => used.filter((one) => one === zone).length);
  return Math.max(...counts) - Math.min(...counts);
}
