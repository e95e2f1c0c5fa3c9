/** A group of EC2 actions that create resources, and the types of those resources. */
export interface CreatingActions {
  readonly Sid: string;
  readonly actions: readonly string[];
  readonly resourceTypes: readonly string[];
}

/**
 * The EC2 actions that may create resources only with the cluster's tags. They form two IAM statements, so that no action takes as input a
 * resource type that its own statement allows creating. In one statement with CreateVolume, for example, CreateSnapshot could snapshot any
 * existing volume. https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazonec2.html
 */
export const creatingActions: readonly CreatingActions[] = [
  {
    Sid: 'Make',
    actions: [
      'ec2:AuthorizeSecurityGroupEgress',
      'ec2:AuthorizeSecurityGroupIngress',
      'ec2:CreateVolume',
      'ec2:CreateVpc',
      'ec2:RunInstances',
    ],
    resourceTypes: ['instance', 'network-interface', 'security-group-rule', 'volume', 'vpc'],
  },
  {
    Sid: 'Inside',
    actions: [
      'ec2:CreateInternetGateway',
      'ec2:CreateLaunchTemplate',
      'ec2:CreateRouteTable',
      'ec2:CreateSecurityGroup',
      'ec2:CreateSnapshot',
      'ec2:CreateSubnet',
    ],
    resourceTypes: [
      'internet-gateway',
      'launch-template',
      'route-table',
      'security-group',
      'snapshot',
      'subnet',
    ],
  },
];
