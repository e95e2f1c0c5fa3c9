import ipaddr from 'ipaddr.js';
import { ApiError, invalidValue } from '../protocol/error.js';
import type { Instance } from './instance.js';
import type { Random } from './random.js';

/** The inputs for allocating private addresses in a subnet. */
export interface AddressSpace {
  readonly cidr: string;
  /** CIDR blocks reserved with CreateSubnetCidrReservation, which are never assigned automatically. */
  readonly reserved: readonly string[];
  /** The addresses of unattached network interfaces. */
  readonly taken: readonly string[];
  /** The random source that picks where the search for free addresses starts. Omit to start at the lowest address. */
  readonly random?: Random | undefined;
}

/**
 * AWS reserves the first four addresses and the last address of every subnet:
 * https://docs.aws.amazon.com/vpc/latest/userguide/subnet-sizing.html
 */
const awsFirst = 4;

/** Whether an address lies inside a CIDR block. */
export function inCidr(address: string, cidr: string): boolean {
  return (
    ipaddr.IPv4.isValidFourPartDecimal(address) &&
    ipaddr.IPv4.parse(address).match(ipaddr.IPv4.parseCIDR(cidr))
  );
}

/** Maps the private addresses in use in a VPC to their instances. Terminated instances count only under a `late-address` fault. */
export function heldAddresses(instances: readonly Instance[], vpcId: string): ReadonlyMap<string, Instance> {
  const held = new Map<string, Instance>();
  for (const instance of instances) {
    const released = instance.state === 'terminated' && instance.addressesLinger !== true;
    if (released || instance.placement.vpcId !== vpcId) continue;
    for (const address of instance.network.assigned) held.set(address, instance);
  }
  return held;
}

/** Refuses an address that is malformed, outside the subnet or reserved by AWS. */
export function checkInSubnet(address: string, cidr: string): void {
  if (!ipaddr.IPv4.isValidFourPartDecimal(address)) {
    throw invalidValue('address', address, 'Invalid IPv4 address.');
  }
  if (!inCidr(address, cidr)) {
    throw new ApiError(
      'InvalidParameterValue',
      `Address ${address} does not fall within the subnet's address range`,
    );
  }
  const { first, size } = range(cidr);
  const offset = toNumber(address) - first;
  if (offset < awsFirst || offset === size - 1) {
    throw new ApiError('InvalidParameterValue', `Address ${address} is in subnet's reserved address range`);
  }
}

/** Picks up to `wanted` free, unreserved addresses of a subnet. Throws if there are fewer than `needed`. */
export function freeAddresses(
  space: AddressSpace,
  isHeld: (address: string) => boolean,
  count: { readonly needed: number; readonly wanted: number },
): string[] {
  const { first, size } = range(space.cidr);
  const taken = new Set(space.taken);
  const free: string[] = [];
  const usable = size - awsFirst - 1;
  const start = Math.floor((space.random?.() ?? 0) * usable);
  for (let step = 0; step < usable && free.length < count.wanted; step += 1) {
    const address = fromNumber(first + awsFirst + ((start + step) % usable));
    if (taken.has(address) || isHeld(address)) continue;
    if (space.reserved.some((cidr) => inCidr(address, cidr))) continue;
    free.push(address);
  }
  if (free.length < count.needed) {
    throw new ApiError(
      'InsufficientFreeAddressesInSubnet',
      'The specified subnet does not have enough free addresses to satisfy the request.',
    );
  }
  return free;
}

function range(cidr: string): { first: number; size: number } {
  const [, bits] = ipaddr.IPv4.parseCIDR(cidr);
  return { first: toNumber(ipaddr.IPv4.networkAddressFromCIDR(cidr).toString()), size: 2 ** (32 - bits) };
}

function toNumber(address: string): number {
  return ipaddr.IPv4.parse(address).octets.reduce((sum, octet) => sum * 256 + octet, 0);
}

function fromNumber(n: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(n / 2 ** shift) % 256).join('.');
}
