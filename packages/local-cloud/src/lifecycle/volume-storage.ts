import type { Context } from '../context.js';
import type { UnwrittenBlocks } from '../machines/port.js';
import type { Volume } from '../model/volume.js';

/** Creates the block device of a data volume on the host. */
export function createStorage(context: Context, volume: Volume): Promise<void> {
  return context.host.volumes.create(volume.id, {
    sizeGiB: volume.sizeGiB,
    unwritten: unwrittenBlocksOf(context, volume),
    ...(volume.snapshotId === '' ? {} : { fromSnapshot: volume.snapshotId }),
  });
}

/**
 * EBS decrypts blocks that were never written, so on an encrypted volume they read as random bytes:
 * https://github.com/kubernetes/kubernetes/issues/86064
 */
export function unwrittenBlocksOf(
  { mode }: Context,
  { encrypted }: Pick<Volume, 'encrypted'>,
): UnwrittenBlocks {
  return mode.randomBlocks && encrypted ? 'random' : 'zeros';
}

/**
 * Throttles a new volume until it has loaded its snapshot. The duration depends on the snapshot's written blocks, not on the volume's size:
 * https://docs.aws.amazon.com/ebs/latest/userguide/initalize-volume.html
 */
export async function startInitialization(context: Context, volume: Volume): Promise<void> {
  const { lazyLoadMiBps, store, host, clock, work } = context;
  const snapshot = store.snapshots.get(volume.snapshotId);
  if (lazyLoadMiBps === undefined || snapshot === undefined) return;
  const sizeMiB = (snapshot.fullBytes ?? snapshot.sizeGiB * 2 ** 30) / 2 ** 20;
  const ms = (1000 * sizeMiB) / (volume.initializationRate ?? lazyLoadMiBps);
  await host.disturb.slow(volume.id, { bytesPerSecond: Math.round(lazyLoadMiBps * 2 ** 20) });
  const from = clock.now();
  store.volumes.change(volume.id, (current) => ({ ...current, initializing: { from, to: from + ms } }));
  // A queue of its own, so that deleting the volume does not wait for the load.
  const job = `initialize ${volume.id}`;
  work.queue(job, job, async () => {
    await clock.delay(ms, work.signal);
    await host.disturb.slow(volume.id, undefined);
    store.volumes.change(volume.id, (current) => ({ ...current, initializing: undefined }));
  });
}
