/** An IAM action that this package needs, and the SDK commands that need it. */
export interface NeededAction {
  readonly action: string;
  /** The SDK commands; several may map to one action. */
  readonly commands: readonly string[];
  readonly on: Limit;
}

/** How a policy restricts the resources of an action. */
export type Limit =
  /** AWS has no resource-level permission for the action. */
  | 'any'
  | 'owned by tag'
  /** The action creates a resource, which must get the cluster's tags at creation. */
  | 'made with its tags'
  /** The action creates a tagged resource inside or from an existing resource that has the cluster's tags. */
  | 'made inside its own'
  | 'state bucket'
  | 'secrets of the cluster'
  | 'roles of the cluster'
  /** Read-only access to the roles of all clusters, because IAM lists by path and only the tags identify the cluster. */
  | 'roles below /moult/'
  | 'launch template and its parts'
  | 'roles that EC2 is given'
  /** The action is granted only for a cluster whose backups are copied to another region. */
  | 'copies of backups'
  /** The action is granted only for a cluster in an existing VPC; see `network-actions.ts`. */
  | 'in a VPC of others'
  /**
   * The action is an optional preflight read, which is skipped if denied. It is not granted for that, because the policy would exceed
   * IAM's size limit.
   */
  | 'asked where allowed'
  /** The action is not granted to an operator: this package calls it, but never for a permanent cluster on AWS. */
  | 'not for an operator';

/**
 * The IAM actions that an operator needs for a rolling upgrade. One test compares the list with the commands in the sources, and another
 * with the calls that the local cloud has received. Tagging at creation (RunInstances, CreateSnapshot) also needs `ec2:CreateTags`, and a
 * template with an instance profile needs `iam:PassRole`.
 * https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
export const neededActions: readonly NeededAction[] = [
  {
    action: 'ec2:AssignPrivateIpAddresses',
    commands: ['AssignPrivateIpAddressesCommand'],
    on: 'owned by tag',
  },
  { action: 'ec2:AttachVolume', commands: ['AttachVolumeCommand'], on: 'owned by tag' },
  { action: 'ec2:CreateSnapshot', commands: ['CreateSnapshotCommand'], on: 'made inside its own' },
  { action: 'ec2:CreateTags', commands: ['CreateTagsCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteTags', commands: ['DeleteTagsCommand'], on: 'owned by tag' },
  { action: 'ec2:DescribeImages', commands: ['DescribeImagesCommand', 'paginateDescribeImages'], on: 'any' },
  {
    action: 'ec2:DescribeInstanceAttribute',
    commands: ['DescribeInstanceAttributeCommand'],
    on: 'any',
  },
  {
    action: 'ec2:DescribeInstanceCreditSpecifications',
    commands: ['DescribeInstanceCreditSpecificationsCommand'],
    on: 'any',
  },
  { action: 'ec2:DescribeInstanceTypes', commands: ['DescribeInstanceTypesCommand'], on: 'any' },
  { action: 'ec2:DescribeInstances', commands: ['paginateDescribeInstances'], on: 'any' },
  {
    action: 'ec2:DescribeLaunchTemplateVersions',
    commands: ['paginateDescribeLaunchTemplateVersions'],
    on: 'any',
  },
  {
    action: 'ec2:DescribeNetworkInterfaces',
    commands: ['paginateDescribeNetworkInterfaces'],
    on: 'any',
  },
  { action: 'ec2:DescribeSnapshots', commands: ['paginateDescribeSnapshots'], on: 'any' },
  { action: 'ec2:DescribeVolumes', commands: ['paginateDescribeVolumes'], on: 'any' },
  { action: 'ec2:DetachVolume', commands: ['DetachVolumeCommand'], on: 'owned by tag' },
  { action: 'ec2:GetConsoleOutput', commands: ['GetConsoleOutputCommand'], on: 'owned by tag' },
  {
    action: 'ec2:ModifyInstanceAttribute',
    commands: ['ModifyInstanceAttributeCommand'],
    on: 'owned by tag',
  },
  { action: 'ec2:RunInstances', commands: ['RunInstancesCommand'], on: 'launch template and its parts' },
  { action: 'ec2:StopInstances', commands: ['StopInstancesCommand'], on: 'owned by tag' },
  { action: 'ec2:TerminateInstances', commands: ['TerminateInstancesCommand'], on: 'owned by tag' },
  { action: 'iam:PassRole', commands: ['RunInstancesCommand'], on: 'roles that EC2 is given' },
  { action: 's3:GetObject', commands: ['GetObjectCommand'], on: 'state bucket' },
  { action: 's3:ListBucket', commands: ['paginateListObjectsV2'], on: 'state bucket' },
  { action: 's3:PutObject', commands: ['PutObjectCommand'], on: 'state bucket' },
  { action: 'ssm:AddTagsToResource', commands: ['PutParameterCommand'], on: 'secrets of the cluster' },
  { action: 'ssm:DeleteParameters', commands: ['DeleteParametersCommand'], on: 'secrets of the cluster' },
  { action: 'ssm:GetParameters', commands: ['GetParametersCommand'], on: 'secrets of the cluster' },
  {
    action: 'ssm:GetParametersByPath',
    commands: ['paginateGetParametersByPath'],
    on: 'secrets of the cluster',
  },
  { action: 'ssm:PutParameter', commands: ['PutParameterCommand'], on: 'secrets of the cluster' },
];
