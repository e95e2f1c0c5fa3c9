import { SecurityGroup } from '@cdktf/provider-aws/lib/security-group/index.js';
import { VpcEndpoint } from '@cdktf/provider-aws/lib/vpc-endpoint/index.js';
import { VpcSecurityGroupEgressRule } from '@cdktf/provider-aws/lib/vpc-security-group-egress-rule/index.js';
import { VpcSecurityGroupIngressRule } from '@cdktf/provider-aws/lib/vpc-security-group-ingress-rule/index.js';
import { Construct } from 'constructs';
import type { ClusterSpec } from './cluster-spec.js';
import { instanceStatements } from './instance-role.js';
import { ignoredChanges } from './left-as-found.js';
import type { Network } from './network.js';
import { partitionOf } from './region.js';
import { tagKeys } from './tag-keys.js';

interface IsolationProps extends Pick<ClusterSpec, 'cluster' | 'environment' | 'region'> {
  readonly name: string;
  readonly network: Network;
  /** The members' security group. */
  readonly members: string;
  readonly endpoints: readonly string[];
}

const lifecycle = { ignoreChanges: [...ignoredChanges.tagged] };
const https = { ipProtocol: 'tcp', fromPort: 443, toPort: 443, lifecycle };

/**
 * The egress of an isolated cluster: its members reach each other and an interface endpoint for each AWS API that they call at boot. The metadata
 * service, Amazon DNS and Time Sync need no rule: https://docs.aws.amazon.com/vpc/latest/userguide/vpc-security-groups.html
 */
export class Isolation extends Construct {
  constructor(scope: Construct, id: string, props: IsolationProps) {
    super(scope, id);
    const { name, network, members, endpoints, region } = props;
    const { vpcId } = network;
    const group = new SecurityGroup(this, 'group', {
      name: `${name}-endpoints`,
      description: `VPC endpoints of ${name}`,
      vpcId,
      tags: { Name: `${name}-endpoints`, [tagKeys.endpoints]: endpoints.join(' ') },
      lifecycle,
    });
    new VpcSecurityGroupEgressRule(this, 'members', {
      securityGroupId: members,
      description: 'peers',
      referencedSecurityGroupId: members,
      ipProtocol: '-1',
      lifecycle,
    });
    new VpcSecurityGroupEgressRule(this, 'to-endpoints', {
      securityGroupId: members,
      description: 'AWS APIs',
      referencedSecurityGroupId: group.id,
      ...https,
    });
    new VpcSecurityGroupIngressRule(this, 'from-members', {
      securityGroupId: group.id,
      description: 'HTTPS from members',
      referencedSecurityGroupId: members,
      ...https,
    });
    // Safety rule: the cluster's data may contain other AWS credentials. The endpoint policy therefore limits every principal to the
    // permissions of the instance role.
    const Statement = instanceStatements(props).map((statement) => ({ ...statement, Principal: '*' }));
    for (const service of endpoints) {
      new VpcEndpoint(this, service, {
        vpcId,
        serviceName: serviceName(service, region),
        vpcEndpointType: 'Interface',
        privateDnsEnabled: true,
        // Create the VPC endpoint in one subnet only: that serves the whole VPC, and each additional zone costs extra.
        subnetIds: Object.values(network.subnetIds).slice(0, 1),
        securityGroupIds: [group.id],
        policy: JSON.stringify({ Version: '2012-10-17', Statement }),
        tags: { Name: `${name}-${service}` },
        // Reserve the service addresses first, or EC2 could assign one of them to the endpoint's network interface.
        dependsOn: [...network.reservations],
        lifecycle,
      });
    }
  }
}

/** In China, the name of EC2's endpoint service has a prefix, and that of SSM has none. */
function serviceName(service: string, region: string): string {
  const prefix = partitionOf(region) === 'aws-cn' && service === 'ec2' ? 'cn.' : '';
  return `${prefix}com.amazonaws.${region}.${service}`;
}
