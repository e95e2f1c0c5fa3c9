import ipaddr from 'ipaddr.js';
import type { ClusterSpec } from './cluster-spec.js';

/** One zone's subnet and the part of it that only service addresses may use. */
interface ZonePlan {
  readonly zone: string;
  /** The CIDR block of the zone's subnet, a /24. */
  readonly subnet: string;
  /** A /28 inside the subnet, reserved so that EC2 never assigns its addresses automatically. */
  readonly reservation: string;
}

/** A node's zone and service address, which stay the same when its instance is replaced. */
export interface NodePlan {
  /** The node's name, such as `consul-1`. Nodes are numbered from 1. */
  readonly name: string;
  readonly zone: string;
  readonly serviceAddress: string;
}

/** All subnets and service addresses of a cluster, planned before any resource exists. */
export interface AddressPlan {
  readonly zones: readonly ZonePlan[];
  readonly nodes: readonly NodePlan[];
}

/** AWS reserves the first four addresses and the last of a subnet, so the reservation starts after them. */
const reservationOffset = 16;

/**
 * Splits the VPC's block into subnets, and assigns each node a zone and a service address. In an existing VPC, it uses the given subnets
 * and addresses. Pure.
 */
export function planAddresses(
  spec: Pick<ClusterSpec, 'cidr' | 'zones' | 'nodes' | 'cluster' | 'network'>,
): AddressPlan {
  const zones = spec.zones.map((zone, index) => {
    const subnet = addressAt(spec.cidr, index * 256);
    const reservation = addressAt(spec.cidr, index * 256 + reservationOffset);
    return { zone, subnet: `${subnet}/24`, reservation: `${reservation}/28` };
  });
  const nodes = Array.from({ length: spec.nodes }, (_, index) => {
    const zoneIndex = index % spec.zones.length;
    const round = Math.floor(index / spec.zones.length);
    const name = `${spec.cluster}-${String(index + 1)}`;
    const own = addressAt(spec.cidr, zoneIndex * 256 + reservationOffset + round);
    const found = spec.network?.serviceAddresses[name];
    return { name, zone: spec.zones[zoneIndex] ?? '', serviceAddress: found ?? own };
  });
  return { zones: spec.network === undefined ? zones : [], nodes };
}

/** The address at an offset from the start of a CIDR block. Pure. */
export function addressAt(block: string, offset: number): string {
  const { octets } = ipaddr.IPv4.networkAddressFromCIDR(block);
  const address = octets.reduce((sum, octet) => sum * 256 + octet, 0) + offset;
  return [24, 16, 8, 0].map((shift) => String(Math.floor(address / 2 ** shift) % 256)).join('.');
}
