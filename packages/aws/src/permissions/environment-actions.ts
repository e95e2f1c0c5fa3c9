import type { NeededAction } from './actions.js';

/**
 * The additional actions for listing an environment's resources, destroying it, and cleaning up after a killed run. A test compares this
 * list with the sources.
 */
export const environmentActions: readonly NeededAction[] = [
  { action: 'ec2:CopySnapshot', commands: ['CopySnapshotCommand'], on: 'copies of backups' },
  // This package creates volumes only from the cluster's own snapshots. It calls CreateVpc only as a dry run, because Terraform creates the
  // VPC.
  { action: 'ec2:CreateVolume', commands: ['CreateVolumeCommand'], on: 'made inside its own' },
  { action: 'ec2:CreateVpc', commands: ['CreateVpcCommand'], on: 'made with its tags' },
  { action: 'ec2:DeleteInternetGateway', commands: ['DeleteInternetGatewayCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteKeyPair', commands: ['DeleteKeyPairCommand'], on: 'not for an operator' },
  { action: 'ec2:DeleteLaunchTemplate', commands: ['DeleteLaunchTemplateCommand'], on: 'owned by tag' },
  {
    action: 'ec2:DeleteNetworkInterface',
    commands: ['DeleteNetworkInterfaceCommand'],
    on: 'in a VPC of others',
  },
  { action: 'ec2:DeleteRouteTable', commands: ['DeleteRouteTableCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteSecurityGroup', commands: ['DeleteSecurityGroupCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteSnapshot', commands: ['DeleteSnapshotCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteSubnet', commands: ['DeleteSubnetCommand'], on: 'owned by tag' },
  {
    action: 'ec2:DeleteSubnetCidrReservation',
    commands: ['DeleteSubnetCidrReservationCommand'],
    on: 'any',
  },
  { action: 'ec2:DeleteVolume', commands: ['DeleteVolumeCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteVpc', commands: ['DeleteVpcCommand'], on: 'owned by tag' },
  { action: 'ec2:DeleteVpcEndpoints', commands: ['DeleteVpcEndpointsCommand'], on: 'not for an operator' },
  { action: 'ec2:DescribeAvailabilityZones', commands: ['DescribeAvailabilityZonesCommand'], on: 'any' },
  {
    action: 'ec2:DescribeInternetGateways',
    commands: ['DescribeInternetGatewaysCommand', 'paginateDescribeInternetGateways'],
    on: 'any',
  },
  {
    action: 'ec2:DescribeInstanceConnectEndpoints',
    commands: ['DescribeInstanceConnectEndpointsCommand'],
    on: 'asked where allowed',
  },
  { action: 'ec2:DescribeInstanceStatus', commands: ['DescribeInstanceStatusCommand'], on: 'any' },
  {
    action: 'ec2:DescribeInstanceTypeOfferings',
    commands: ['DescribeInstanceTypeOfferingsCommand'],
    on: 'any',
  },
  { action: 'ec2:DescribeKeyPairs', commands: ['DescribeKeyPairsCommand'], on: 'any' },
  { action: 'ec2:DescribeLaunchTemplates', commands: ['paginateDescribeLaunchTemplates'], on: 'any' },
  {
    action: 'ec2:DescribeRouteTables',
    commands: ['DescribeRouteTablesCommand', 'paginateDescribeRouteTables'],
    on: 'any',
  },
  { action: 'ec2:DescribeSecurityGroupRules', commands: ['paginateDescribeSecurityGroupRules'], on: 'any' },
  { action: 'ec2:DescribeSecurityGroups', commands: ['paginateDescribeSecurityGroups'], on: 'any' },
  { action: 'ec2:DescribeSubnets', commands: ['paginateDescribeSubnets'], on: 'any' },
  { action: 'ec2:DescribeVolumeStatus', commands: ['DescribeVolumeStatusCommand'], on: 'any' },
  {
    action: 'ec2:DescribeVolumesModifications',
    commands: ['paginateDescribeVolumesModifications'],
    on: 'any',
  },
  // If listing VPC endpoints is denied, Moult assumes that any endpoint interface in the VPC serves the AWS API that the instances need.
  {
    action: 'ec2:DescribeVpcEndpoints',
    commands: ['DescribeVpcEndpointsCommand', 'paginateDescribeVpcEndpoints'],
    on: 'in a VPC of others',
  },
  { action: 'ec2:DescribeVpcs', commands: ['paginateDescribeVpcs'], on: 'any' },
  { action: 'ec2:DetachInternetGateway', commands: ['DetachInternetGatewayCommand'], on: 'owned by tag' },
  { action: 'ec2:DisassociateRouteTable', commands: ['DisassociateRouteTableCommand'], on: 'owned by tag' },
  {
    action: 'ec2:GetEbsDefaultKmsKeyId',
    commands: ['GetEbsDefaultKmsKeyIdCommand'],
    on: 'asked where allowed',
  },
  {
    action: 'ec2:GetEbsEncryptionByDefault',
    commands: ['GetEbsEncryptionByDefaultCommand'],
    on: 'asked where allowed',
  },
  { action: 'ec2:GetSubnetCidrReservations', commands: ['GetSubnetCidrReservationsCommand'], on: 'any' },
  { action: 'ec2:ImportKeyPair', commands: ['ImportKeyPairCommand'], on: 'not for an operator' },
  {
    action: 'ec2:RevokeSecurityGroupEgress',
    commands: ['RevokeSecurityGroupEgressCommand'],
    on: 'owned by tag',
  },
  {
    action: 'ec2:RevokeSecurityGroupIngress',
    commands: ['RevokeSecurityGroupIngressCommand'],
    on: 'owned by tag',
  },
  {
    action: 'iam:DeleteInstanceProfile',
    commands: ['DeleteInstanceProfileCommand'],
    on: 'roles of the cluster',
  },
  { action: 'iam:DeleteRole', commands: ['DeleteRoleCommand'], on: 'roles of the cluster' },
  { action: 'iam:DeleteRolePolicy', commands: ['DeleteRolePolicyCommand'], on: 'roles of the cluster' },
  { action: 'iam:DetachRolePolicy', commands: ['DetachRolePolicyCommand'], on: 'roles of the cluster' },
  { action: 'iam:GetInstanceProfile', commands: ['GetInstanceProfileCommand'], on: 'roles below /moult/' },
  { action: 'iam:GetRole', commands: ['GetRoleCommand'], on: 'roles below /moult/' },
  { action: 'iam:GetRolePolicy', commands: ['GetRolePolicyCommand'], on: 'roles below /moult/' },
  {
    action: 'iam:ListAttachedRolePolicies',
    commands: ['paginateListAttachedRolePolicies'],
    on: 'roles below /moult/',
  },
  {
    action: 'iam:ListInstanceProfiles',
    commands: ['paginateListInstanceProfiles'],
    on: 'any',
  },
  { action: 'iam:ListRolePolicies', commands: ['paginateListRolePolicies'], on: 'roles below /moult/' },
  { action: 'iam:ListRoleTags', commands: ['ListRoleTagsCommand'], on: 'roles below /moult/' },
  { action: 'iam:ListRoles', commands: ['paginateListRoles'], on: 'any' },
  { action: 'iam:PutRolePolicy', commands: ['PutRolePolicyCommand'], on: 'roles of the cluster' },
  {
    action: 'iam:RemoveRoleFromInstanceProfile',
    commands: ['RemoveRoleFromInstanceProfileCommand'],
    on: 'roles of the cluster',
  },
  {
    action: 'iam:SimulatePrincipalPolicy',
    commands: ['paginateSimulatePrincipalPolicy'],
    on: 'asked where allowed',
  },
  { action: 's3:CreateBucket', commands: ['CreateBucketCommand'], on: 'not for an operator' },
  {
    action: 's3:DeleteObject',
    commands: ['DeleteObjectCommand', 'DeleteObjectsCommand'],
    on: 'state bucket',
  },
  {
    action: 's3:GetEncryptionConfiguration',
    commands: ['GetBucketEncryptionCommand'],
    on: 'asked where allowed',
  },
  { action: 's3:ListBucket', commands: ['HeadBucketCommand'], on: 'state bucket' },
  {
    action: 'servicequotas:GetServiceQuota',
    commands: ['GetServiceQuotaCommand'],
    on: 'asked where allowed',
  },
  { action: 'sts:GetCallerIdentity', commands: ['GetCallerIdentityCommand'], on: 'any' },
];

/** The further action for upgrades that check CloudWatch alarms. */
export const alarmAction: NeededAction = {
  action: 'cloudwatch:DescribeAlarms',
  commands: ['paginateDescribeAlarms'],
  on: 'any',
};

/** The further actions for changing the tags of a defined cluster. */
export const retagActions: readonly NeededAction[] = [
  { action: 'ec2:DescribeTags', commands: ['paginateDescribeTags'], on: 'any' },
  { action: 'iam:TagInstanceProfile', commands: ['TagInstanceProfileCommand'], on: 'roles of the cluster' },
  { action: 'iam:TagRole', commands: ['TagRoleCommand'], on: 'roles of the cluster' },
  {
    action: 'iam:UntagInstanceProfile',
    commands: ['UntagInstanceProfileCommand'],
    on: 'roles of the cluster',
  },
  { action: 'iam:UntagRole', commands: ['UntagRoleCommand'], on: 'roles of the cluster' },
  { action: 'ssm:AddTagsToResource', commands: ['AddTagsToResourceCommand'], on: 'secrets of the cluster' },
  {
    action: 'ssm:RemoveTagsFromResource',
    commands: ['RemoveTagsFromResourceCommand'],
    on: 'secrets of the cluster',
  },
];

/**
 * The reads with which `plan` compares security group rules with their quota. It works without them, so they are granted only for a defined
 * cluster, and `preflight` does not require them of an existing policy.
 */
export const ruleQuotaActions: readonly string[] = [
  'ec2:DescribeManagedPrefixLists',
  'servicequotas:GetServiceQuota',
];
