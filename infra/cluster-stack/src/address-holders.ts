import { Ec2SubnetCidrReservation } from '@cdktf/provider-aws/lib/ec2-subnet-cidr-reservation/index.js';
import { NetworkInterface } from '@cdktf/provider-aws/lib/network-interface/index.js';
import { Construct } from 'constructs';
import type { NodePlan } from './address-plan.js';
import type { ExistingNetwork } from './existing-network.js';
import { ignoredChanges } from './left-as-found.js';

interface AddressHoldersProps {
  readonly name: string;
  readonly network: ExistingNetwork;
  readonly nodes: readonly NodePlan[];
  readonly securityGroupId: string;
}

/**
 * One network interface per existing subnet, which holds the service addresses of nodes without an instance, so that no other resource can
 * take them. Terraform ignores these addresses, because they change with every replacement.
 */
export class AddressHolders extends Construct {
  /** Interface ids by zone. */
  readonly ids: Readonly<Record<string, string>>;

  constructor(scope: Construct, id: string, { name, network, nodes, securityGroupId }: AddressHoldersProps) {
    super(scope, id);
    this.ids = Object.fromEntries(
      Object.entries(network.subnets).map(([zone, subnetId]) => [
        zone,
        new NetworkInterface(this, zone, {
          subnetId,
          ...primaryAddress(network.holderAddresses?.[zone]),
          description: `service addresses of ${name}`,
          securityGroups: [securityGroupId],
          tags: { Name: `${name}-addresses` },
          lifecycle: { ignoreChanges: [...ignoredChanges.addressHolder] },
        }).id,
      ]),
    );
    if (network.reservedAddresses === 'no') return;
    for (const { name: node, zone, serviceAddress } of nodes) {
      new Ec2SubnetCidrReservation(this, `reserved-${node}`, {
        subnetId: network.subnets[zone] ?? '',
        cidrBlock: `${serviceAddress}/32`,
        reservationType: 'explicit',
        description: `service address of ${node}`,
      });
    }
  }
}

/**
 * Sets the primary address of a new network interface that holds unused service addresses. The AWS provider uses the first entry of
 * `private_ips` for that, and Terraform ignores later changes to the list.
 */
function primaryAddress(address: string | undefined): { readonly privateIps?: string[] } {
  return address === undefined ? {} : { privateIps: [address] };
}
