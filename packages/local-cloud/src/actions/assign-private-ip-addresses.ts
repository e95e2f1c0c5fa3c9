import type { Context } from '../context.js';
import type { FreeInterface } from '../directory.js';
import { moveAddresses } from '../lifecycle/addresses.js';
import { assignToUnattached, unassignFromUnattached } from '../lifecycle/free-interfaces.js';
import { checkInSubnet, freeAddresses, heldAddresses } from '../model/addresses.js';
import type { Instance, Placement } from '../model/instance.js';
import { instanceTypes } from '../model/instance-types.js';
import { instanceOfInterface } from '../model/store.js';
import { items } from '../protocol/answer.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, integer, list, text } from '../protocol/params.js';
import { defineAction, type Action } from './action.js';
import { noInterface } from './find.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_AssignPrivateIpAddresses.html */
export const assignPrivateIpAddresses: Action = defineAction({
  name: 'AssignPrivateIpAddresses',
  params: {
    NetworkInterfaceId: ids.eni,
    PrivateIpAddress: list(text(15), 50),
    SecondaryPrivateIpAddressCount: integer(1, 50).optional(),
    AllowReassignment: flag,
  },
  async run(context, params) {
    const id = params.NetworkInterfaceId;
    const { subnetId, vpcId, subnetCidr } = await placeOf(context, id);
    const [reserved, free] = await Promise.all([
      context.networks.reservations(subnetId),
      context.networks.interfaces(subnetId),
    ]);
    const named = params.PrivateIpAddress ?? [];
    if (named.length > 0 === (params.SecondaryPrivateIpAddressCount !== undefined)) {
      throw new ApiError(
        'InvalidParameterCombination',
        'Exactly one of PrivateIpAddresses and SecondaryPrivateIpAddressCount is needed.',
      );
    }
    const held = heldAddresses(context.store.instances.all(), vpcId);
    const count = params.SecondaryPrivateIpAddressCount ?? 1;
    const taken = free.flatMap(({ addresses }) => addresses);
    const addresses =
      named.length > 0
        ? checkNamed({ id, subnetCidr, named, held, free, reassign: params.AllowReassignment ?? false })
        : freeAddresses(
            { cidr: subnetCidr, reserved, taken, random: context.addressRandom },
            (address) => held.has(address),
            {
              needed: count,
              wanted: count,
            },
          );
    await assign(context, { id, vpcId, addresses, free: free.filter((one) => one.id !== id) });
    return {
      networkInterfaceId: id,
      assignedPrivateIpAddressesSet: items(addresses.map((privateIpAddress) => ({ privateIpAddress }))),
    };
  },
});

/** Finds an interface's subnet. The local cloud stores the interfaces of instances, and moto stores all others. */
async function placeOf({ store, networks }: Context, id: string): Promise<Placement> {
  const instance = instanceOfInterface(store, id);
  if (instance !== undefined) return instance.placement;
  const subnetId = await networks.subnetOfInterface(id);
  if (subnetId === undefined) throw noInterface(id);
  return (await networks.subnet(subnetId)).placement;
}

interface AddressRequest {
  /** The interface that receives the addresses. */
  readonly id: string;
  readonly subnetCidr: string;
  readonly named: readonly string[];
  readonly held: ReadonlyMap<string, Instance>;
  /** The subnet's interfaces that are not attached to an instance. */
  readonly free: readonly FreeInterface[];
  readonly reassign: boolean;
}

/** Validates explicitly requested addresses. An address in use moves only with AllowReassignment, and a primary address never does. */
function checkNamed(request: AddressRequest): string[] {
  for (const address of request.named) {
    checkInSubnet(address, request.subnetCidr);
    const why = addressConflict(request, address);
    if (why !== undefined) throw new ApiError('InvalidParameterValue', `[${address}] ${why}`);
  }
  return [...new Set(request.named)];
}

function addressConflict({ id, held, free, reassign }: AddressRequest, address: string): string | undefined {
  const network = held.get(address)?.network;
  const holder =
    network === undefined
      ? free.find(({ addresses }) => addresses.includes(address))
      : { id: network.id, addresses: network.assigned };
  if (holder === undefined) return undefined;
  if (holder.addresses[0] === address)
    return `is already assigned to interface ${holder.id} as its primary address.`;
  if (reassign || holder.id === id) return undefined;
  return `is already assigned to interface ${holder.id} and AllowReassignment is not set.`;
}

function checkRoom(instance: Instance, addresses: readonly string[]): void {
  const limit = instanceTypes.get(instance.instanceType)?.addressesPerInterface ?? 1;
  const total = new Set([...instance.network.assigned, ...addresses]).size;
  if (total > limit) {
    throw new ApiError(
      'PrivateIpAddressLimitExceeded',
      `Number of private addresses will exceed limit: ${instance.instanceType} allows ${limit} per interface.`,
    );
  }
}

interface Assignment {
  readonly id: string;
  readonly vpcId: string;
  readonly addresses: readonly string[];
  /** The unattached network interfaces other than the target. They may have to give up some of the addresses. */
  readonly free: readonly FreeInterface[];
}

/** Assigns addresses to an interface and removes them from their previous interfaces. */
async function assign(context: Context, { id, vpcId, addresses, free }: Assignment): Promise<void> {
  const { instances } = context.store;
  const before = instanceOfInterface(context.store, id);
  if (before !== undefined) checkRoom(before, addresses);
  await unassignFromUnattached(context, free, addresses);
  // Read the instance again, because it may have changed during the await. Nothing is awaited from here until the store is updated, so no
  // other request can interfere.
  const instance = instanceOfInterface(context.store, id);
  const losers = new Set<string>();
  const held = heldAddresses(instances.all(), vpcId);
  for (const address of addresses) {
    const holder = held.get(address);
    if (holder === undefined || holder.id === instance?.id) continue;
    losers.add(holder.id);
    instances.change(holder.id, (current) =>
      withAssigned(
        current,
        current.network.assigned.filter((a) => a !== address),
      ),
    );
  }
  if (instance !== undefined) {
    instances.change(instance.id, (current) =>
      withAssigned(current, [...new Set([...current.network.assigned, ...addresses])]),
    );
  }
  const moved = [...losers, ...(instance === undefined ? [] : [instance.id])];
  if (moved.length > 0) moveAddresses(context, moved);
  if (before === undefined) await assignToUnattached(context, id, addresses);
  else if (instance === undefined) throw noInterface(id);
}

/** Returns a copy of the instance record with these private addresses. Routing them to the container is a separate, later step. */
export function withAssigned(instance: Instance, assigned: readonly string[]): Instance {
  return { ...instance, network: { ...instance.network, assigned } };
}
