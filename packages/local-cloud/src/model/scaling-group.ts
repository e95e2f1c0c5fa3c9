/** The scaling processes of an Auto Scaling group: https://docs.aws.amazon.com/autoscaling/ec2/userguide/as-suspend-resume-processes.html */
export const scalingProcesses = [
  'AddToLoadBalancer',
  'AlarmNotification',
  'AZRebalance',
  'HealthCheck',
  'InstanceRefresh',
  'Launch',
  'ReplaceUnhealthy',
  'ScheduledActions',
  'Terminate',
] as const;

/** An Auto Scaling process that can be suspended. */
type ScalingProcess = (typeof scalingProcesses)[number];

/** An instance in an Auto Scaling group. */
export interface GroupInstance {
  readonly id: string;
  readonly zone: string;
  lifecycle: 'Pending' | 'InService' | 'Terminating';
  health: 'Healthy' | 'Unhealthy';
  /** The start of its health check grace period, in milliseconds since the epoch. */
  inServiceAt: number;
}

/** The settings that `UpdateAutoScalingGroup` can change. */
export interface GroupSettings {
  readonly template: { readonly id: string; readonly name: string; readonly version: string };
  /** Without a subnet, instances are launched in the zone's default subnet. */
  readonly locations: readonly { readonly zone: string; readonly subnetId?: string }[];
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly healthCheckType: string;
  readonly graceSeconds: number;
}

/** A launch or termination, as `DescribeScalingActivities` lists it. */
export interface ScalingActivity {
  readonly id: string;
  /** The start time in milliseconds since the epoch. */
  readonly at: number;
  readonly description: string;
  readonly cause: string;
  /** The error message, if it failed. */
  readonly error?: string;
}

/** An Auto Scaling group. Unlike EC2's records it is changed in place, and reads of it never lag. */
export interface ScalingGroup {
  readonly name: string;
  readonly arn: string;
  /** Milliseconds since the epoch, as are the other times. */
  readonly createdAt: number;
  settings: GroupSettings;
  state: 'active' | 'deleting';
  checkedAt: number;
  /** After a failed launch, the earliest time of the next one. */
  launchAfter: number;
  readonly tags: Map<string, { readonly value: string; readonly propagates: boolean }>;
  readonly suspended: Set<ScalingProcess>;
  /** The group's instances by id, oldest first. */
  readonly instances: Map<string, GroupInstance>;
  /** The scaling activities, newest first. */
  activities: readonly ScalingActivity[];
}
