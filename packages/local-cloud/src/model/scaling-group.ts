import type { XmlNode } from '../protocol/answer.js';
import type { ParamNode } from '../protocol/query.js';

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

/** https://docs.aws.amazon.com/autoscaling/ec2/userguide/ec2-auto-scaling-lifecycle.html */
export type LifecycleState =
  | 'Pending'
  | 'Pending:Wait'
  | 'Pending:Proceed'
  | 'InService'
  | 'EnteringStandby'
  | 'Standby'
  | 'Terminating'
  | 'Terminating:Wait'
  | 'Terminating:Proceed';

/** The launch template version or launch configuration that instances are launched from. */
export type LaunchSource =
  | { readonly kind: 'template'; readonly id: string; readonly name: string; readonly version: string }
  | { readonly kind: 'configuration'; readonly name: string };

/** A launch configuration, which cannot be changed. */
export interface LaunchConfiguration {
  /** Its member of the response to `DescribeLaunchConfigurations`. */
  readonly description: XmlNode;
  /** Its settings as RunInstances parameters. */
  readonly params: ParamNode;
}

/** The result of a lifecycle action. */
export type ActionResult = 'CONTINUE' | 'ABANDON';

/** A lifecycle hook of a group. */
export interface LifecycleHook {
  readonly name: string;
  readonly transition: 'autoscaling:EC2_INSTANCE_LAUNCHING' | 'autoscaling:EC2_INSTANCE_TERMINATING';
  readonly heartbeatSeconds: number;
  readonly defaultResult: ActionResult;
  readonly metadata?: string | undefined;
}

/** The wait of one instance for one hook. Times are in milliseconds since the epoch. */
export interface LifecycleAction {
  readonly hook: LifecycleHook;
  readonly startedAt: number;
  heartbeatAt: number;
  /** Set once a call has completed the action. */
  result?: ActionResult;
}

/** An instance in an Auto Scaling group. */
export interface GroupInstance {
  readonly id: string;
  readonly zone: string;
  /** A template's version is a number here. Unset for an attached instance, and once its launch configuration is deleted. */
  source?: LaunchSource | undefined;
  lifecycle: LifecycleState;
  /** When it entered that state, in milliseconds since the epoch. */
  since: number;
  health: 'Healthy' | 'Unhealthy';
  /** Whether its current launch or termination has yet to wait for the group's hooks. */
  awaitsHooks: boolean;
  /** The lifecycle actions of its current wait state. */
  actions: readonly LifecycleAction[];
  /** Its unfinished activity. An instance in service has one only while its requested termination is held back. */
  activity?: ScalingActivity | undefined;
  /** Set while it is being launched to rebalance the zones. */
  rebalances?: boolean;
}

/** The settings that `UpdateAutoScalingGroup` can change. */
export interface GroupSettings {
  readonly source: LaunchSource;
  /** Without a subnet, instances are launched in the zone's default subnet. */
  readonly locations: readonly { readonly zone: string; readonly subnetId?: string }[];
  readonly min: number;
  readonly max: number;
  readonly desired: number;
  readonly healthCheckType: string;
  readonly graceSeconds: number;
}

/** A launch, a termination or a move into or out of standby, as `DescribeScalingActivities` lists it. */
export interface ScalingActivity {
  readonly id: string;
  /** The start time in milliseconds since the epoch. */
  readonly at: number;
  readonly description: string;
  readonly cause: string;
  /** Unset while it is in progress. */
  end?: {
    readonly at: number;
    readonly status: 'Successful' | 'Failed' | 'Cancelled';
    readonly message?: string;
  };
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
  /** For each zone that could not take an instance, the earliest time of its next launch. */
  readonly zoneLaunchAfter: Map<string, number>;
  /** The lifecycle hooks by name. */
  readonly hooks: Map<string, LifecycleHook>;
  readonly tags: Map<string, { readonly value: string; readonly propagates: boolean }>;
  readonly suspended: Set<ScalingProcess>;
  /** The group's instances by id, oldest first. */
  readonly instances: Map<string, GroupInstance>;
  /** The scaling activities, newest first. */
  activities: readonly ScalingActivity[];
}
