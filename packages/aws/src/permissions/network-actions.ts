import type { NeededAction } from './actions.js';

/** The additional actions for a cluster in an existing VPC, mainly for the network interfaces that hold its service addresses. */
export const guestActions: readonly Pick<NeededAction, 'action' | 'on'>[] = [
  { action: 'ec2:CreateNetworkInterface', on: 'made inside its own' },
  { action: 'ec2:DeleteNetworkInterface', on: 'owned by tag' },
  { action: 'ec2:DescribeVpcEndpoints', on: 'any' },
];

/**
 * The actions that only a cluster with its own VPC needs. They are omitted for an existing VPC, because a managed policy with the actions
 * for both cases would exceed IAM's size limit.
 */
export const ownVpcActions: ReadonlySet<string> = new Set([
  'ec2:AssociateRouteTable',
  'ec2:AttachInternetGateway',
  'ec2:CreateInternetGateway',
  'ec2:CreateRoute',
  'ec2:CreateRouteTable',
  'ec2:CreateSubnet',
  'ec2:CreateSubnetCidrReservation',
  'ec2:CreateVpc',
  'ec2:DeleteInternetGateway',
  'ec2:DeleteRoute',
  'ec2:DeleteRouteTable',
  'ec2:DeleteSubnet',
  'ec2:DeleteSubnetCidrReservation',
  'ec2:DeleteVpc',
  'ec2:DescribeNetworkAcls',
  'ec2:DescribeVpcAttribute',
  'ec2:DetachInternetGateway',
  'ec2:DisassociateRouteTable',
  'ec2:ModifySubnetAttribute',
]);

/** The actions that use an existing VPC and its subnets, which lack the cluster's tags. None of them changes those resources. */
export const existingVpcActions: readonly string[] = [
  'ec2:CreateNetworkInterface',
  'ec2:CreateSecurityGroup',
  'ec2:RunInstances',
];

/** The actions that change existing subnets, granted only if addresses are to be reserved in them. */
export const reservationActions = {
  create: 'ec2:CreateSubnetCidrReservation',
  delete: 'ec2:DeleteSubnetCidrReservation',
} as const;

/** The actions that Terraform needs to create and verify records in one hosted zone. */
export const recordActions: readonly string[] = [
  'route53:ChangeResourceRecordSets',
  'route53:GetChange',
  'route53:GetHostedZone',
  'route53:ListResourceRecordSets',
];
