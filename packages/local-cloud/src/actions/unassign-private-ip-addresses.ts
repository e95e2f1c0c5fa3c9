import type { Context } from '../context.js';
import { moveAddresses } from '../lifecycle/addresses.js';
import { unassignFromUnattached } from '../lifecycle/free-interfaces.js';
import { instanceOfInterface } from '../model/store.js';
import { ApiError } from '../protocol/error.js';
import { ids, requiredList, text } from '../protocol/params.js';
import { defineAction, done, type Action } from './action.js';
import { withAssigned } from './assign-private-ip-addresses.js';
import { findByInterface, noInterface } from './find.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_UnassignPrivateIpAddresses.html */
export const unassignPrivateIpAddresses: Action = defineAction({
  name: 'UnassignPrivateIpAddresses',
  params: { NetworkInterfaceId: ids.eni, PrivateIpAddress: requiredList(text(15), 50) },
  check: (context, { NetworkInterfaceId, PrivateIpAddress }) => {
    const network = instanceOfInterface(context.store, NetworkInterfaceId)?.network;
    if (network !== undefined) checkHas(network.id, network.assigned, PrivateIpAddress);
  },
  async run(context, params) {
    if (instanceOfInterface(context.store, params.NetworkInterfaceId) === undefined)
      return unassignUnattached(context, params.NetworkInterfaceId, params.PrivateIpAddress);
    const { id } = findByInterface(context, params.NetworkInterfaceId);
    context.store.instances.change(id, (instance) =>
      withAssigned(
        instance,
        instance.network.assigned.filter((address) => !params.PrivateIpAddress.includes(address)),
      ),
    );
    moveAddresses(context, [id]);
    return done;
  },
});

/** Unassigns addresses from an unattached interface, which moto stores. */
async function unassignUnattached(
  context: Context,
  id: string,
  addresses: readonly string[],
): Promise<typeof done> {
  const subnetId = await context.networks.subnetOfInterface(id);
  if (subnetId === undefined) throw noInterface(id);
  const own = (await context.networks.interfaces(subnetId)).filter((one) => one.id === id);
  checkHas(id, own[0]?.addresses ?? [], addresses);
  await unassignFromUnattached(context, own, addresses);
  return done;
}

function checkHas(
  id: string,
  [primary, ...secondary]: readonly string[],
  addresses: readonly string[],
): void {
  for (const address of addresses) {
    if (address === primary) {
      throw new ApiError(
        'InvalidParameterValue',
        `${address} is the primary address and cannot be unassigned.`,
      );
    }
    if (!secondary.includes(address)) {
      throw new ApiError(
        'InvalidParameterValue',
        `Some of the addresses are not assigned to interface ${id}: ${address}`,
      );
    }
  }
}
