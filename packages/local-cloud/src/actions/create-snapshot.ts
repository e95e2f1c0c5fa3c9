import type { Context } from '../context.js';
import { newId } from '../model/ids.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import type { Snapshot, Volume } from '../model/volume.js';
import { ApiError, unsupported } from '../protocol/error.js';
import { ids, text } from '../protocol/params.js';
import { snapshotXml } from '../views/volume.js';
import { defineAction, type Action } from './action.js';
import { findVolume } from './find.js';

/** https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CreateSnapshot.html */
export const createSnapshot: Action = defineAction({
  name: 'CreateSnapshot',
  params: { VolumeId: ids.volume, Description: text(255).optional(), TagSpecification: tagSpecifications },
  check: (context, params) => {
    tagsFor(params.TagSpecification, ['snapshot']);
    const volume = findVolume(context, params.VolumeId);
    if (volume.kind === 'root' && !hasFiles(context, volume)) {
      throw unsupported('snapshots of this root volume, whose files the host of machines did not keep');
    }
    if (volume.state !== 'available' && volume.state !== 'in-use') {
      throw new ApiError('IncorrectState', `The volume '${volume.id}' is '${volume.state}'.`);
    }
  },
  async run(context, params) {
    const volume = findVolume(context, params.VolumeId);
    const tags = params.TagSpecification['snapshot'] ?? {};
    const snapshot = await takeSnapshot(context, volume.id, params.Description ?? '', tags);
    return snapshotXml(snapshot, context.accountId, tags);
  },
});

/**
 * Whether a root volume can be snapshotted. An attached one needs a backend that can copy a container's files, and a detached one needs the
 * files saved at its detach.
 */
function hasFiles({ host }: Context, { attachment, hostImageId }: Volume): boolean {
  return attachment === undefined ? hostImageId !== undefined : host.images.freeze !== undefined;
}

/**
 * Takes a point-in-time snapshot of a volume. The data is copied before the call returns; the state becomes `completed` after a delay that
 * simulates the upload to S3.
 */
export async function takeSnapshot(
  context: Context,
  volumeId: string,
  description: string,
  tags: Readonly<Record<string, string>> = {},
): Promise<Snapshot> {
  const { snapshots } = context.store;
  await waitForLaunchVolume(context, findVolume(context, volumeId));
  const volume = findVolume(context, volumeId);
  const snapshot: Snapshot = {
    id: newId('snap'),
    volumeId,
    sizeGiB: volume.sizeGiB,
    state: 'pending',
    encrypted: volume.encrypted,
    ...(volume.kmsKeyId === undefined ? {} : { kmsKeyId: volume.kmsKeyId }),
    description,
    startTime: context.clock.now(),
    content: volume.kind === 'data' ? { kind: 'volume' } : await captureRootFiles(context, volume),
  };
  // The snapshot is listed during the copy, which can outlast a client's timeout. Otherwise each retry would start another copy.
  snapshots.put(snapshot.id, snapshot);
  if (Object.keys(tags).length > 0) context.store.tags.put(snapshot.id, tags);
  if (volume.kind === 'data') await copyData(context, snapshot);
  context.work.queue(snapshot.id, `complete ${snapshot.id}`, async () => {
    await context.pause(context.latency.snapshot);
    snapshots.change(snapshot.id, (current) => ({ ...current, state: 'completed' }));
  });
  return snapshot;
}

async function copyData({ host, store: { snapshots } }: Context, { id, volumeId }: Snapshot): Promise<void> {
  try {
    await host.volumes.snapshot(volumeId, id);
  } catch (error) {
    snapshots.change(id, (current) => ({ ...current, state: 'error' }));
    throw error;
  }
  const fullBytes = await host.volumes.snapshotBytes?.(id);
  snapshots.change(id, (current) => ({ ...current, fullBytes }));
}

/** Captures a root volume's files for a snapshot. A detached root volume cannot change, so its saved files are shared instead of copied. */
async function captureRootFiles(
  { host }: Context,
  { attachment, hostImageId = newId('ami') }: Volume,
): Promise<Snapshot['content']> {
  if (attachment !== undefined) await host.images.freeze?.(hostImageId, attachment.instanceId);
  return { kind: 'root', hostImageId };
}

/** Waits for a launching instance's volumes to be created, because there is no data to copy before that. */
async function waitForLaunchVolume({ store, work }: Context, { attachment }: Volume): Promise<void> {
  if (attachment?.state !== 'attaching') return;
  // Wait only during a launch. A volume attached later already exists, and its attachment may be stuck indefinitely.
  if (store.instances.get(attachment.instanceId)?.state !== 'pending') return;
  await work.caughtUp(attachment.instanceId);
}
