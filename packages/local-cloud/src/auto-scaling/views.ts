import { timestamp } from '../model/clock.js';
import type { LaunchSource, ScalingActivity, ScalingGroup } from '../model/scaling-group.js';
import type { XmlNode } from '../protocol/answer.js';

/** https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_AutoScalingGroup.html */
export function groupXml(group: ScalingGroup): XmlNode {
  const { source, locations, min, max, desired, healthCheckType, graceSeconds } = group.settings;
  return {
    AutoScalingGroupName: group.name,
    AutoScalingGroupARN: group.arn,
    CreatedTime: timestamp(group.createdAt),
    Status: group.state === 'deleting' ? 'Delete in progress' : undefined,
    ...sourceXml(source),
    AvailabilityZones: { member: [...new Set(locations.map(({ zone }) => zone))] },
    VPCZoneIdentifier: locations.flatMap(({ subnetId }) => subnetId ?? []).join(','),
    MinSize: min,
    MaxSize: max,
    DesiredCapacity: desired,
    DefaultCooldown: 300,
    HealthCheckType: healthCheckType,
    HealthCheckGracePeriod: graceSeconds,
    TerminationPolicies: { member: ['Default'] },
    NewInstancesProtectedFromScaleIn: false,
    // Without these two defaults, Terraform regards them as changed in every update of the group.
    AvailabilityZoneDistribution: { CapacityDistributionStrategy: 'balanced-best-effort' },
    CapacityReservationSpecification: { CapacityReservationPreference: 'default' },
    SuspendedProcesses: { member: [...group.suspended].map((ProcessName) => ({ ProcessName })) },
    Instances: {
      member: [...group.instances.values()].map((instance) => ({
        InstanceId: instance.id,
        AvailabilityZone: instance.zone,
        LifecycleState: instance.lifecycle,
        HealthStatus: instance.health,
        ...sourceXml(instance.source),
        ProtectedFromScaleIn: false,
      })),
    },
    Tags: {
      member: [...group.tags].map(([Key, { value, propagates }]) => ({
        ResourceId: group.name,
        ResourceType: 'auto-scaling-group',
        Key,
        Value: value,
        PropagateAtLaunch: propagates,
      })),
    },
  };
}

function sourceXml(source: LaunchSource | undefined): XmlNode {
  if (source?.kind !== 'template') return { LaunchConfigurationName: source?.name };
  return {
    LaunchTemplate: { LaunchTemplateId: source.id, LaunchTemplateName: source.name, Version: source.version },
  };
}

/** https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_Activity.html */
export function activityXml(group: string, { id, at, description, cause, end }: ScalingActivity): XmlNode {
  return {
    ActivityId: id,
    AutoScalingGroupName: group,
    StartTime: timestamp(at),
    Description: description,
    Cause: cause,
    EndTime: end && timestamp(end.at),
    StatusCode: end?.status ?? 'InProgress',
    StatusMessage: end?.message,
    Progress: end === undefined ? 50 : 100,
  };
}
