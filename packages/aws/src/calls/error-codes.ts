/**
 * The EC2 error codes after which a call may be retried, selected from AWS's list for the calls that this package makes. Any other code is
 * treated as permanent. https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html
 */

/** Throttling errors; the call had no effect. https://docs.aws.amazon.com/ec2/latest/devguide/ec2-api-throttling.html */
export const throttled: ReadonlySet<string> = new Set([
  'BandwidthLimitExceeded',
  'ConcurrentSnapshotLimitExceeded',
  'EC2ThrottledException',
  'PendingSnapshotLimitExceeded',
  'PriorRequestNotComplete',
  'RequestLimitExceeded',
  'RequestThrottled',
  'RequestThrottledException',
  'SlowDown',
  'SnapshotCreationPerVolumeRateExceeded',
  'ThrottledException',
  'Throttling',
  'ThrottlingException',
  'TooManyRequestsException',
]);

/** Capacity errors. Quotas are included, because during an upgrade an instance that is still terminating often counts against them. */
export const capacityErrors: ReadonlySet<string> = new Set([
  'InstanceLimitExceeded',
  'InsufficientAddressCapacity',
  'InsufficientCapacity',
  'InsufficientCapacityOnHost',
  'InsufficientFreeAddressesInSubnet',
  'InsufficientHostCapacity',
  'InsufficientInstanceCapacity',
  'InsufficientReservedInstanceCapacity',
  'InsufficientReservedInstancesCapacity',
  'InsufficientVolumeCapacity',
  'MaxSpotInstanceCountExceeded',
  'NetworkInterfaceLimitExceeded',
  'ReservationCapacityExceeded',
  'VcpuLimitExceeded',
  'VolumeLimitExceeded',
]);

/**
 * Errors for a resource that is in the wrong state or not visible yet. EC2 is eventually consistent, so a resource that Moult or Terraform
 * has just created may be unknown for a while. If it really does not exist, the step's deadline ends the retries.
 * https://docs.aws.amazon.com/ec2/latest/devguide/eventual-consistency.html
 */
export const notYet: ReadonlySet<string> = new Set([
  'ConcurrentTagAccess',
  'DependencyViolation',
  'IncorrectInstanceState',
  'IncorrectModificationState',
  'IncorrectState',
  'InvalidAMIID.NotFound',
  'InvalidAMIID.Unavailable',
  'InvalidGroup.NotFound',
  'InvalidInstanceID.NotFound',
  'InvalidKeyPair.NotFound',
  'InvalidLaunchTemplateId.NotFound',
  'InvalidLaunchTemplateId.VersionNotFound',
  'InvalidLaunchTemplateName.NotFoundException',
  'InvalidNetworkInterfaceID.NotFound',
  'InvalidSecurityGroupID.NotFound',
  'InvalidSnapshot.NotFound',
  'InvalidSubnetID.NotFound',
  'InvalidSubnetId.NotFound',
  'InvalidVolume.NotFound',
  'InvalidVpcID.NotFound',
  'OperationAborted',
  'VolumeInUse',
]);
