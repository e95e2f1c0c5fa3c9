import type { Limit, NeededAction } from './actions.js';

/**
 * The additional actions that Terraform needs for a cluster's stack, found by recording a cluster's lifecycle. `iam:TagRole` and
 * `iam:TagInstanceProfile` never appear as calls, but creating them with tags requires both.
 * https://docs.aws.amazon.com/IAM/latest/UserGuide/id_tags_roles.html
 */
export const stackActions: readonly Pick<NeededAction, 'action' | 'on'>[] = [
  ...limited('any', [
    'ec2:DescribeNetworkAcls',
    'ec2:DescribeNetworkInterfaces',
    'ec2:DescribeSecurityGroupRules',
  ]),
  ...limited('made with its tags', [
    'ec2:CreateInternetGateway',
    'ec2:CreateLaunchTemplate',
    'ec2:CreateVpc',
  ]),
  ...limited('made inside its own', [
    'ec2:AuthorizeSecurityGroupEgress',
    'ec2:AuthorizeSecurityGroupIngress',
    'ec2:CreateRouteTable',
    'ec2:CreateSecurityGroup',
    'ec2:CreateSubnet',
  ]),
  ...limited('owned by tag', [
    'ec2:AssociateRouteTable',
    'ec2:AttachInternetGateway',
    'ec2:CreateLaunchTemplateVersion',
    'ec2:CreateRoute',
    'ec2:CreateSubnetCidrReservation',
    'ec2:DeleteRoute',
    'ec2:DescribeVpcAttribute',
    'ec2:ModifySecurityGroupRules',
    'ec2:ModifySubnetAttribute',
    'ec2:ModifyVolume',
    'ec2:RevokeSecurityGroupEgress',
    'ec2:RevokeSecurityGroupIngress',
  ]),
  ...limited('roles of the cluster', [
    'iam:AddRoleToInstanceProfile',
    'iam:CreateInstanceProfile',
    'iam:CreateRole',
    'iam:TagInstanceProfile',
    'iam:TagRole',
  ]),
  ...limited('roles below /moult/', ['iam:ListInstanceProfilesForRole']),
];

function limited(on: Limit, actions: readonly string[]): readonly Pick<NeededAction, 'action' | 'on'>[] {
  return actions.map((action) => ({ action, on }));
}
