import { SecurityGroup } from '@cdktf/provider-aws/lib/security-group/index.js';
import { VpcSecurityGroupEgressRule } from '@cdktf/provider-aws/lib/vpc-security-group-egress-rule/index.js';
import { VpcSecurityGroupIngressRule } from '@cdktf/provider-aws/lib/vpc-security-group-ingress-rule/index.js';
import { Construct } from 'constructs';
import { type ClientPort, type ClusterClients, sourceKind } from './clients.js';
import { ignoredChanges } from './left-as-found.js';

interface ClientsFirewallProps {
  readonly name: string;
  readonly vpcId: string;
  /** The members' security group. */
  readonly members: string;
  readonly clients: ClusterClients;
}

/**
 * The security group that applications attach to their instances, and the rules that let clients reach the members. It also allows egress
 * to the members, so an instance needs no other group for that.
 */
export class ClientsFirewall extends Construct {
  readonly securityGroupId: string;

  constructor(scope: Construct, id: string, { name, vpcId, members, clients }: ClientsFirewallProps) {
    super(scope, id);
    this.securityGroupId = new SecurityGroup(this, 'group', {
      name: `${name}-clients`,
      description: `clients of ${name}`,
      vpcId,
      tags: { Name: `${name}-clients` },
      lifecycle,
    }).id;
    const own = this.securityGroupId;
    for (const port of clients.ports) {
      this.#allowIngress(`${port.name}-members`, members, { port, from: own, says: 'from clients' });
      this.#allowEgress(`${port.name}-out`, port, { to: members, says: 'to members' });
      for (const from of clients.from)
        this.#allowIngress(`${port.name}-members-${from}`, members, { port, from, says: `from ${from}` });
      if (port.ways === 'both') this.#openBothDirections(port, { members, from: clients.from });
    }
  }

  /** Opens a port on which clients also accept connections: from members, from each other, and from the other client sources. */
  #openBothDirections(
    port: ClientPort,
    { members, from: others }: { readonly members: string; readonly from: readonly string[] },
  ): void {
    const own = this.securityGroupId;
    this.#allowIngress(`${port.name}-from-members`, own, { port, from: members, says: 'from members' });
    this.#allowIngress(`${port.name}-among`, own, { port, from: own, says: 'between clients' });
    this.#allowEgress(`${port.name}-among-out`, port, { to: own, says: 'between clients' });
    for (const other of others) {
      this.#allowIngress(`${port.name}-from-${other}`, own, { port, from: other, says: `from ${other}` });
      this.#allowEgress(`${port.name}-to-${other}`, port, { to: other, says: `to ${other}` });
    }
  }

  #allowIngress(
    id: string,
    securityGroupId: string,
    { port, from, says }: { readonly port: ClientPort; readonly from: string; readonly says: string },
  ): void {
    const description = `${port.name} ${says}`;
    const common = { securityGroupId, description, ...matchOf(port), lifecycle };
    new VpcSecurityGroupIngressRule(this, id, { ...common, ...peerOf(from) });
  }

  #allowEgress(
    id: string,
    port: ClientPort,
    { to, says }: { readonly to: string; readonly says: string },
  ): void {
    new VpcSecurityGroupEgressRule(this, id, {
      securityGroupId: this.securityGroupId,
      description: `${port.name} ${says}`,
      ...matchOf(port),
      ...peerOf(to),
      lifecycle,
    });
  }
}

const lifecycle = { ignoreChanges: [...ignoredChanges.tagged] };

function matchOf({ port, protocol }: ClientPort) {
  return { ipProtocol: protocol, fromPort: port, toPort: port };
}

/**
 * The attribute of a security group rule that names this traffic source. A source of unrecognized syntax is a security group of this stack,
 * whose id is still an unresolved Terraform reference.
 */
export function peerOf(
  peer: string,
): Readonly<Partial<Record<'cidrIpv4' | 'prefixListId' | 'referencedSecurityGroupId', string>>> {
  switch (sourceKind(peer)) {
    case 'block':
      return { cidrIpv4: peer };
    case 'prefix-list':
      return { prefixListId: peer };
    case 'group':
    case null:
      return { referencedSecurityGroupId: peer };
  }
}
