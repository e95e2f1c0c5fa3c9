/** One IAM action that this package needs, and what for. */
export interface NeededAction {
  readonly action: string;
  /** The client and command that need it; several may stand for one action. */
  readonly commands: readonly string[];
  readonly on: Limit;
}

/** What the resource of an action is limited to in a policy. */
export type Limit =
  /** AWS has no resource-level permission for the action. */
  | 'any'
  | 'owned by tag'
  /** Something new, which must be tagged as it is made. */
  | 'made with its tags'
  /** The same, in or of something that is owned by tag. */
  | 'made inside its own'
  | 'state bucket'
  | 'secrets of the cluster'
  | 'roles of the cluster'
  /** Read only, of every cluster: IAM lists by path, and whose a role is, its tags say. */
  | 'roles below /moult/'
  | 'launch template and its parts'
  | 'roles that EC2 is given'
  /** Only for a cluster in a VPC of others: see `network-actions.ts`. */
  | 'in a VPC of others'
  /** A question that a preflight does without where it is denied: a managed policy has no room for more. */
  | 'asked where allowed'
  /** Called by this package, but not for a cluster that is to last on AWS. */
  | 'not for an operator';

/**
 * Everything an operator's credentials must be allowed for a roll, and nothing else: a test compares the list with
 * the commands in the sources, another with the calls a cloud has seen. `ec2:CreateTags` is needed by what tags at
 * creation (RunInstances, CreateSnapshot) as well, and `iam:PassRole` by a template that names an instance profile.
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
  {
    action: 'ssm:GetParametersByPath',
    commands: ['paginateGetParametersByPath'],
    on: 'secrets of the cluster',
  },
  { action: 'ssm:PutParameter', commands: ['PutParameterCommand'], on: 'secrets of the cluster' },
];
