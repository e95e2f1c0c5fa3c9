import { AssignPrivateIpAddressesCommand, type EC2Client } from '@aws-sdk/client-ec2';
import type { ClusterSite } from '../ec2/cluster.js';
import { listUsedAddresses, type AddressUse } from './subnets.js';

/** A service address that is in use by a foreign network interface. */
export interface AddressTaken {
  readonly node: string;
  readonly address: string;
  /** A description of the network interface that has the address. */
  readonly by: string;
}

/** The service addresses of a cluster that are free or taken by others. */
export interface ObservedAddresses {
  /** The unused service addresses, by the placeholder network interface that should hold them. */
  readonly free: ReadonlyMap<string, readonly string[]>;
  readonly taken: readonly AddressTaken[];
}

/** Classifies the service addresses of a cluster in an existing VPC: free, in use by the cluster, or taken by others. Pure. */
export function judgeAddresses(site: ClusterSite, uses: readonly AddressUse[]): ObservedAddresses {
  const free = new Map<string, string[]>();
  const taken: AddressTaken[] = [];
  for (const { name: node, zone, subnetId, serviceAddress: address } of site.nodes) {
    const use = uses.find((one) => one.address === address && one.subnet === subnetId);
    const holder = site.network?.holders[zone];
    if (use === undefined) {
      if (holder !== undefined) free.set(holder, [...(free.get(holder) ?? []), address]);
    } else if (use.environment !== site.environment || use.cluster !== site.cluster) {
      taken.push({ node, address, by: use.says });
    }
  }
  return { free, taken };
}

/**
 * Assigns the unused service addresses to the cluster's placeholder network interfaces, and returns the addresses that other resources have
 * taken. Rejects with EC2's error, also if an address is taken concurrently.
 */
export async function holdAddresses(ec2: EC2Client, site: ClusterSite): Promise<readonly AddressTaken[]> {
  const subnets = [...new Set(site.nodes.map(({ subnetId }) => subnetId))];
  const { free, taken } = judgeAddresses(site, await listUsedAddresses(ec2, subnets));
  for (const [NetworkInterfaceId, addresses] of free) {
    const PrivateIpAddresses = [...addresses];
    await ec2.send(new AssignPrivateIpAddressesCommand({ NetworkInterfaceId, PrivateIpAddresses }));
  }
  return taken;
}
