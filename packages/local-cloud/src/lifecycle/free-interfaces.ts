import type { Context } from '../context.js';
import type { FreeInterface } from '../directory.js';

/** Unassigns the addresses from any unattached interfaces in moto that have them. */
export async function unassignFromUnattached(
  { plane }: Pick<Context, 'plane'>,
  interfaces: readonly FreeInterface[],
  addresses: readonly string[],
): Promise<void> {
  for (const { id, addresses: has } of interfaces) {
    const lost = has.filter((address) => addresses.includes(address));
    if (lost.length > 0) await plane.ec2('UnassignPrivateIpAddresses', changeOf(id, lost));
  }
}

/** Assigns addresses to an unattached interface in moto. */
export async function assignToUnattached(
  { plane }: Pick<Context, 'plane'>,
  id: string,
  addresses: readonly string[],
): Promise<void> {
  await plane.ec2('AssignPrivateIpAddresses', changeOf(id, addresses));
}

function changeOf(id: string, addresses: readonly string[]): Readonly<Record<string, string>> {
  const listed = addresses.map((address, at) => [`PrivateIpAddress.${at + 1}`, address] as const);
  return { NetworkInterfaceId: id, ...Object.fromEntries(listed) };
}
