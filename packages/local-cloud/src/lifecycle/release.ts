import type { Context } from '../context.js';
import { addressesLinger } from '../faults/effects.js';
import { newId } from '../model/ids.js';
import { omit } from '../model/omit.js';
import { rootOf, volumesOf } from '../model/store.js';
import type { Volume } from '../model/volume.js';

/** Completes a termination: removes the container, detaches or deletes volumes, frees addresses and sets the state to `terminated`. */
export async function releaseInstance(context: Context, instanceId: string): Promise<void> {
  const { store, host } = context;
  await keepRoot(context, instanceId);
  await host.machines.remove(instanceId);
  for (const volume of volumesOf(store, instanceId)) await releaseVolume(context, volume);
  const held = addressesLinger(context.faults, instanceId);
  store.instances.change(instanceId, (instance) => ({
    ...instance,
    state: 'terminated',
    ...(held === undefined ? {} : { addressesLinger: true }),
  }));
  void held?.released.then(() =>
    store.instances.change(instanceId, (instance) => omit(instance, 'addressesLinger')),
  );
  // Update the firewalls, so that an instance that reuses the freed addresses does not inherit the access of this one's security groups.
  await context.traffic.follow();
}

/** Saves the files of a root volume that outlives its instance. */
async function keepRoot({ store, host }: Context, instanceId: string): Promise<void> {
  const root = rootOf(store, instanceId);
  if (root?.attachment?.deleteOnTermination !== false || host.images.freeze === undefined) return;
  if ((await host.machines.state(instanceId)) === 'absent') return;
  const hostImageId = newId('ami');
  await host.images.freeze(hostImageId, instanceId);
  store.volumes.change(root.id, (volume) => ({ ...volume, hostImageId }));
}

async function releaseVolume(context: Context, volume: Volume): Promise<void> {
  const { store, host } = context;
  if (volume.kind === 'data') {
    // The container is gone, so nothing holds the device open and the forced detach is clean.
    await host.volumes.detach(volume.id, volume.attachment?.instanceId ?? '', { force: true });
  }
  if (volume.attachment?.deleteOnTermination === true) {
    if (volume.kind === 'data') await host.volumes.remove(volume.id);
    store.volumes.remove(volume.id);
    store.tags.remove(volume.id);
    return;
  }
  store.volumes.change(volume.id, detached);
}

/** Returns a copy of the volume record in the detached, `available` state. */
export function detached(volume: Volume): Volume {
  return { ...omit(volume, 'attachment'), state: 'available' };
}
