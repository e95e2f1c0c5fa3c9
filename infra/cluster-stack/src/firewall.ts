import { SecurityGroup } from '@cdktf/provider-aws/lib/security-group/index.js';
import { VpcSecurityGroupEgressRule } from '@cdktf/provider-aws/lib/vpc-security-group-egress-rule/index.js';
import { VpcSecurityGroupIngressRule } from '@cdktf/provider-aws/lib/vpc-security-group-ingress-rule/index.js';
import { Construct } from 'constructs';
import { peerOf } from './clients-firewall.js';
import type { StackExtras } from './stack-extras.js';
import { ignoredChanges } from './left-as-found.js';
import type { PeerPort } from './peer-ports.js';

/** The members' security group. It allows peer traffic, SSH from the operator and the monitoring ports, and no other ingress. */
export class Firewall extends Construct {
  readonly securityGroupId: string;

  constructor(
    scope: Construct,
    id: string,
    props: {
      name: string;
      vpcId: string;
      operatorCidr: string;
      peerPorts: readonly PeerPort[];
      monitoringPorts: NonNullable<StackExtras['monitoringPorts']>;
      /** An isolated cluster gets its egress rules from `Isolation`. */
      isIsolated: boolean;
    },
  ) {
    super(scope, id);
    const { name, vpcId, operatorCidr, peerPorts } = props;
    const lifecycle = { ignoreChanges: [...ignoredChanges.tagged] };
    const group = new SecurityGroup(this, 'group', {
      name,
      description: `members of ${name}`,
      vpcId,
      tags: { Name: name },
      lifecycle,
    });
    this.securityGroupId = group.id;
    for (const { name: rule, port, protocol } of peerPorts) {
      new VpcSecurityGroupIngressRule(this, rule, {
        securityGroupId: group.id,
        description: `${rule} between members`,
        referencedSecurityGroupId: group.id,
        ipProtocol: protocol,
        fromPort: port,
        toPort: port,
        lifecycle,
      });
    }
    // The rules for the monitoring ports are deduplicated by id, because EC2 rejects a duplicate security group rule.
    const monitoring = props.monitoringPorts.flatMap(({ port, protocol, from }) =>
      from.map(
        (source) => [`monitoring-${String(port)}-${protocol}-${source}`, { port, protocol, source }] as const,
      ),
    );
    for (const [rule, { port, protocol, source }] of new Map(monitoring)) {
      new VpcSecurityGroupIngressRule(this, rule, {
        securityGroupId: group.id,
        description: `monitoring from ${source}`,
        ...peerOf(source),
        ipProtocol: protocol,
        fromPort: port,
        toPort: port,
        lifecycle,
      });
    }
    new VpcSecurityGroupIngressRule(this, 'ssh', {
      securityGroupId: group.id,
      description: 'SSH from the operator',
      cidrIpv4: operatorCidr,
      ipProtocol: 'tcp',
      fromPort: 22,
      toPort: 22,
      lifecycle,
    });
    if (props.isIsolated) return;
    new VpcSecurityGroupEgressRule(this, 'out', {
      securityGroupId: group.id,
      description: 'AWS APIs and peers',
      cidrIpv4: '0.0.0.0/0',
      ipProtocol: '-1',
      lifecycle,
    });
  }
}
