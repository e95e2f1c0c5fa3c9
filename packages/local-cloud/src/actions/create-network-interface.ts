import { z } from 'zod';
import type { Context } from '../context.js';
import { checkInSubnet, freeAddresses, heldAddresses } from '../model/addresses.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, integer, list, text, tree } from '../protocol/params.js';
import { flatten } from '../protocol/query.js';
import { defineAction, type Action } from './action.js';

/**
 * Chooses the addresses and forwards the rest to moto, which does not know the instances' addresses and could assign one that is in use.
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateNetworkInterface.html
 */
export const createNetworkInterface: Action = defineAction({
  name: 'CreateNetworkInterface',
  params: {
    SubnetId: ids.subnet,
    PrivateIpAddress: text(15).optional(),
    PrivateIpAddresses: list(z.strictObject({ PrivateIpAddress: text(15), Primary: flag }), 50),
    SecondaryPrivateIpAddressCount: integer(0, 49).optional(),
    SecurityGroupId: list(ids.group, 16),
    Description: text(255).optional(),
    TagSpecification: tagSpecifications,
    ClientToken: text(64).optional(),
    ConnectionTrackingSpecification: tree.optional(),
    EnablePrimaryIpv6: flag,
    InterfaceType: text().optional(),
    Ipv4Prefix: tree.optional(),
    Ipv4PrefixCount: text().optional(),
    Ipv6AddressCount: text().optional(),
    Ipv6Addresses: tree.optional(),
    Ipv6Prefix: tree.optional(),
    Ipv6PrefixCount: text().optional(),
    Operator: tree.optional(),
  },
  check: (_context, params) => void tagsFor(params.TagSpecification, ['network-interface']),
  run: (context, params, call) =>
    context.tokens.once('CreateNetworkInterface', call.params, async () => {
      const named = [
        ...(params.PrivateIpAddress === undefined ? [] : [params.PrivateIpAddress]),
        ...(params.PrivateIpAddresses ?? []).map((one) => one.PrivateIpAddress),
      ];
      const chosen = await chooseAddresses(context, params, named);
      const asked = { ...flatten(call.params), ...chosen };
      return context.plane.ec2('CreateNetworkInterface', asked);
    }),
});

/** Checks that the requested addresses are free, or chooses free ones, and returns the extra parameters for moto. */
async function chooseAddresses(
  context: Context,
  {
    SubnetId,
    SecondaryPrivateIpAddressCount: more = 0,
  }: {
    readonly SubnetId: string;
    readonly SecondaryPrivateIpAddressCount?: number | undefined;
  },
  named: readonly string[],
): Promise<Readonly<Record<string, string>>> {
  const { networks, store } = context;
  const { placement } = await networks.subnet(SubnetId);
  const [reserved, taken] = await Promise.all([
    networks.reservations(SubnetId),
    networks.interfaceAddresses(SubnetId),
  ]);
  const held = heldAddresses(store.instances.all(), placement.vpcId);
  for (const address of named) {
    checkInSubnet(address, placement.subnetCidr);
    if (held.has(address) || taken.includes(address))
      throw new ApiError('InvalidIPAddress.InUse', `Address ${address} is in use.`);
  }
  if (named.length > 0) return {};
  const wanted = 1 + more;
  const space = { cidr: placement.subnetCidr, reserved, taken, random: context.addressRandom };
  const free = freeAddresses(space, (address) => held.has(address), { needed: wanted, wanted });
  const listed = free.flatMap((address, at) => [
    [`PrivateIpAddresses.${at + 1}.PrivateIpAddress`, address] as const,
    [`PrivateIpAddresses.${at + 1}.Primary`, String(at === 0)] as const,
  ]);
  return { ...Object.fromEntries(listed), SecondaryPrivateIpAddressCount: '0' };
}
