import type { Context } from '../context.js';
import type { Image } from '../model/image.js';
import type { Instance } from '../model/instance.js';
import { instanceOfInterface, rootOf } from '../model/store.js';
import type { Snapshot, Volume } from '../model/volume.js';
import { ApiError } from '../protocol/error.js';

/** Finds an instance by id, or throws EC2's NotFound error. */

export function findInstance(context: Context, id: string): Instance {
  const instance = context.store.instances.get(id);
  if (instance === undefined) throw noInstances([id]);
  return instance;
}

/** Finds several instances. As in EC2, the error names every id that does not exist. */
export function findInstances(context: Context, ids: readonly string[]): Instance[] {
  const missing = ids.filter((id) => context.store.instances.get(id) === undefined);
  if (missing.length > 0) throw noInstances(missing);
  return [...new Set(ids)].map((id) => findInstance(context, id));
}

export function noInstances(ids: readonly string[]): ApiError {
  const message =
    ids.length === 1
      ? `The instance ID '${ids.join()}' does not exist`
      : `The instance IDs '${ids.join(', ')}' do not exist`;
  return new ApiError('InvalidInstanceID.NotFound', message);
}

export function findVolume(context: Context, id: string): Volume {
  const volume = context.store.volumes.get(id);
  if (volume === undefined) throw noVolume(id);
  return volume;
}

export function noVolume(id: string): ApiError {
  return new ApiError('InvalidVolume.NotFound', `The volume '${id}' does not exist.`);
}

export function findSnapshot(context: Context, id: string): Snapshot {
  const snapshot = context.store.snapshots.get(id);
  if (snapshot === undefined) throw noSnapshot(id);
  return snapshot;
}

export function noSnapshot(id: string): ApiError {
  return new ApiError('InvalidSnapshot.NotFound', `The snapshot '${id}' does not exist.`);
}

export function findImage(context: Context, id: string): Image {
  const image = context.store.images.get(id);
  if (image === undefined) throw noImage(id);
  return image;
}

export function noImage(id: string): ApiError {
  return new ApiError('InvalidAMIID.NotFound', `The image id '[${id}]' does not exist`);
}

/**
 * Returns an instance's root volume, or throws EC2's error if it has none:
 * https://docs.aws.amazon.com/vm-import/latest/userguide/vmimport-troubleshooting.html
 */
export function requireRoot({ store }: Context, { id, rootDeviceName }: Instance): Volume {
  const root = rootOf(store, id);
  if (root !== undefined) return root;
  throw new ApiError(
    'InvalidParameterValue',
    `Invalid value '${id}' for instanceId. Instance does not have a volume attached at root (${rootDeviceName})`,
  );
}

export function findByInterface(context: Context, eniId: string): Instance {
  const instance = instanceOfInterface(context.store, eniId);
  if (instance === undefined) throw noInterface(eniId);
  return instance;
}

export function noInterface(eniId: string): ApiError {
  return new ApiError(
    'InvalidNetworkInterfaceID.NotFound',
    `The networkInterface ID '${eniId}' does not exist`,
  );
}
