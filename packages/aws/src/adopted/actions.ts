/**
 * The additional SDK commands that the adapters for adopted clusters use, with their IAM actions. A test compares this list with the
 * sources. https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
export const adoptedCommands: Readonly<Record<string, string>> = {
  AttachVolumeCommand: 'ec2:AttachVolume',
  AuthorizeSecurityGroupIngressCommand: 'ec2:AuthorizeSecurityGroupIngress',
  CompleteLifecycleActionCommand: 'autoscaling:CompleteLifecycleAction',
  CreateReplaceRootVolumeTaskCommand: 'ec2:CreateReplaceRootVolumeTask',
  CreateSecurityGroupCommand: 'ec2:CreateSecurityGroup',
  CreateSnapshotCommand: 'ec2:CreateSnapshot',
  CreateTagsCommand: 'ec2:CreateTags',
  CreateVolumeCommand: 'ec2:CreateVolume',
  DeleteVolumeCommand: 'ec2:DeleteVolume',
  DescribeAutoScalingGroupsCommand: 'autoscaling:DescribeAutoScalingGroups',
  DescribeImagesCommand: 'ec2:DescribeImages',
  DescribeInstanceAttributeCommand: 'ec2:DescribeInstanceAttribute',
  DescribeInstanceRefreshesCommand: 'autoscaling:DescribeInstanceRefreshes',
  DescribeInstanceTypesCommand: 'ec2:DescribeInstanceTypes',
  DescribeInstancesCommand: 'ec2:DescribeInstances',
  DescribeLaunchConfigurationsCommand: 'autoscaling:DescribeLaunchConfigurations',
  DescribeLaunchTemplateVersionsCommand: 'ec2:DescribeLaunchTemplateVersions',
  DescribeLifecycleHooksCommand: 'autoscaling:DescribeLifecycleHooks',
  DescribeScalingActivitiesCommand: 'autoscaling:DescribeScalingActivities',
  DescribeSecurityGroupsCommand: 'ec2:DescribeSecurityGroups',
  DescribeSnapshotsCommand: 'ec2:DescribeSnapshots',
  DescribeVolumesCommand: 'ec2:DescribeVolumes',
  EnterStandbyCommand: 'autoscaling:EnterStandby',
  ExitStandbyCommand: 'autoscaling:ExitStandby',
  GetParameterCommand: 'ssm:GetParameter',
  ResumeProcessesCommand: 'autoscaling:ResumeProcesses',
  RevokeSecurityGroupEgressCommand: 'ec2:RevokeSecurityGroupEgress',
  RunInstancesCommand: 'ec2:RunInstances',
  SuspendProcessesCommand: 'autoscaling:SuspendProcesses',
  TerminateInstanceInAutoScalingGroupCommand: 'autoscaling:TerminateInstanceInAutoScalingGroup',
  UpdateAutoScalingGroupCommand: 'autoscaling:UpdateAutoScalingGroup',
  paginateDescribeInstances: 'ec2:DescribeInstances',
  paginateDescribeReplaceRootVolumeTasks: 'ec2:DescribeReplaceRootVolumeTasks',
};

/** Read-only actions that IAM cannot restrict to specific resources. */
export const adoptedReadActions: readonly string[] = [
  'DescribeImages',
  'DescribeInstanceAttribute',
  'DescribeInstances',
  'DescribeInstanceStatus',
  'DescribeKeyPairs',
  'DescribeReplaceRootVolumeTasks',
  'DescribeSnapshots',
  'DescribeVolumes',
  'DescribeVolumeStatus',
  'GetConsoleOutput',
].map((action) => `ec2:${action}`);
