import type { AddressTaken, AddressUse, SubnetFound } from '@moult/aws/internal';
import { addressAt } from '@moult/cluster-stack/internal';
import ipaddr from 'ipaddr.js';

/** The fields of a subnet that are needed to choose addresses. */
interface SubnetSpace extends Pick<SubnetFound, 'id' | 'block'> {
  /** The subnet's CIDR reservations. */
  readonly reserved: readonly string[];
}

/** The subnet and address that each node had before, from the tags of its data volume. */
export interface NodePlacements {
  readonly places: Readonly<
    Record<string, { readonly volume: string; readonly subnet: string; readonly address: string }>
  >;
  /** `data` if the volumes hold data. The addresses then cannot change, because members identify each other by them. */
  readonly hold: 'data' | 'nothing';
}

/** The inputs for choosing addresses. */
export interface AddressRequest {
  readonly nodes: readonly { readonly name: string; readonly subnet: string }[];
  readonly subnets: readonly SubnetSpace[];
  readonly uses: readonly AddressUse[];
  readonly kept: NodePlacements | null;
  readonly whose: { readonly environment: string; readonly cluster: string };
}

/** A service address for each node, and the addresses that existing data needs but that are taken. */
export interface ChosenAddresses {
  /** The service address of each node. A node is missing if its subnet is full. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly taken: readonly AddressTaken[];
}

/** The number of addresses that AWS reserves at the start of a subnet. It also reserves the last one. */
const awsFirst = 4;

/**
 * Chooses service addresses in existing subnets: the nodes' previous ones, else free ones. Starts at the end of a subnet, because fixed addresses are
 * usually assigned from its start. Pure.
 */
export function chooseAddresses(request: AddressRequest): ChosenAddresses {
  const { nodes, subnets, uses } = request;
  // Assigns the nodes' previous addresses first, so that a new node cannot take one of them.
  const { addresses: before, taken } = keptAddresses(request);
  const addresses = { ...before };
  const stuck = new Set(taken.map(({ node }) => node));
  for (const { name, subnet } of nodes) {
    if (addresses[name] !== undefined || stuck.has(name)) continue;
    const space = subnets.find(({ id }) => id === subnet);
    const used = new Set([...uses.map(({ address }) => address), ...Object.values(addresses)]);
    const free = space === undefined ? undefined : lastFree(space, used);
    if (free !== undefined) addresses[name] = free;
  }
  return { addresses, taken };
}

/**
 * Chooses a free address in each subnet, by zone, for the interface that holds the service addresses. A full subnet gets none. Pure.
 *
 * Safety rule: left to itself, EC2 may give that interface a service address as its primary one, which cannot be moved to a machine.
 */
export function chooseHolderAddresses(
  subnets: readonly (SubnetSpace & Pick<SubnetFound, 'zone'>)[],
  used: readonly string[],
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    subnets.flatMap((subnet) => {
      const free = lastFree(subnet, new Set(used));
      return free === undefined ? [] : [[subnet.zone, free]];
    }),
  );
}

/** The nodes' previous addresses, and those that their data needs but another interface has taken. */
function keptAddresses({ nodes, uses, kept, whose }: AddressRequest): ChosenAddresses {
  const addresses: Record<string, string> = {};
  const taken: AddressTaken[] = [];
  for (const { name, subnet } of nodes) {
    const place = kept?.places[name];
    if (place?.subnet !== subnet) continue;
    const { address } = place;
    const use = uses.find((one) => one.address === address);
    const isOurs = use?.environment === whose.environment && use.cluster === whose.cluster;
    if (use === undefined || isOurs) addresses[name] = address;
    else if (kept?.hold === 'data') taken.push({ node: name, address, by: use.says });
  }
  return { addresses, taken };
}

function lastFree({ block, reserved }: SubnetSpace, used: ReadonlySet<string>): string | undefined {
  const [, bits] = ipaddr.IPv4.parseCIDR(block);
  for (let offset = 2 ** (32 - bits) - 2; offset >= awsFirst; offset -= 1) {
    const address = addressAt(block, offset);
    const isReserved = reserved.some((one) => ipaddr.IPv4.parse(address).match(ipaddr.IPv4.parseCIDR(one)));
    if (!used.has(address) && !isReserved) return address;
  }
  return undefined;
}
