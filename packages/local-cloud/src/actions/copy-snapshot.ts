import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Context } from '../context.js';
import { offerSnapshot, type OfferedSnapshot, type SnapshotRequest } from '../image-store/peer-images.js';
import { newId } from '../model/ids.js';
import { tagsFor, tagSpecifications } from '../model/tag-params.js';
import { ApiError } from '../protocol/error.js';
import { flag, ids, name, text } from '../protocol/params.js';
import { tagSet } from '../views/tags.js';
import { defineAction, type Action } from './action.js';
import { noSnapshot } from './find.js';

/** The volume that EC2 names for every copy. No volume has this id. */
const arbitraryVolume = 'vol-ffffffff';

/** The copies that may be in progress in one destination: https://docs.aws.amazon.com/ebs/latest/userguide/ebs-copy-snapshot.html */
const concurrentCopies = 20;

/**
 * https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_CopySnapshot.html
 *
 * A copy has none of its original's tags, and a repeated call makes another one.
 */
export const copySnapshot: Action = defineAction({
  name: 'CopySnapshot',
  params: {
    SourceSnapshotId: ids.snapshot,
    SourceRegion: name(),
    Description: text(255).optional(),
    Encrypted: flag,
    KmsKeyId: text().optional(),
    // The SDKs add these two parameters to every request.
    DestinationRegion: name().optional(),
    PresignedUrl: text(16_384).optional(),
    TagSpecification: tagSpecifications,
  },
  check: (_context, params) => {
    tagsFor(params.TagSpecification, ['snapshot']);
    if (params.KmsKeyId === undefined || params.Encrypted === true) return;
    throw new ApiError(
      'InvalidParameterDependency',
      'The parameter KmsKeyId requires the parameter Encrypted to be set.',
    );
  },
  async run(context, params) {
    const { SourceRegion: region, SourceSnapshotId: snapshotId, KmsKeyId } = params;
    const { snapshots, tags: tagTable } = context.store;
    const original = await findOriginal(context, region, { snapshotId });
    const running = snapshots
      .all()
      .filter((one) => one.volumeId === arbitraryVolume && one.state === 'pending');
    if (running.length >= concurrentCopies)
      throw new ApiError(
        'ResourceLimitExceeded',
        `Too many snapshot copies in progress. The limit is ${concurrentCopies} for this destination region.`,
      );
    const id = newId('snap');
    snapshots.put(id, {
      id,
      volumeId: arbitraryVolume,
      sizeGiB: original.sizeGiB,
      state: 'pending',
      encrypted: original.encrypted || params.Encrypted === true,
      ...(KmsKeyId === undefined ? {} : { kmsKeyId: KmsKeyId }),
      description: params.Description ?? '',
      startTime: context.clock.now(),
      content: { kind: 'volume' },
    });
    const tags = params.TagSpecification['snapshot'] ?? {};
    if (Object.keys(tags).length > 0) tagTable.put(id, tags);
    context.work.queue(id, `complete ${id}`, () => complete(context, id, { region, snapshotId }));
    return { snapshotId: id, tagSet: tagSet(tags) };
  },
});

async function findOriginal(
  context: Context,
  region: string,
  request: SnapshotRequest,
): Promise<OfferedSnapshot> {
  const found = await (region === context.region
    ? offerSnapshot(context, request)
    : context.peerSnapshots(region, request));
  if (found === undefined) throw noSnapshot(request.snapshotId);
  return found;
}

/** The data is read after the delay, so the copy fails if its original is deleted meanwhile. */
async function complete(
  context: Context,
  id: string,
  { region, snapshotId }: { readonly region: string; readonly snapshotId: string },
): Promise<void> {
  const { host, store } = context;
  await context.pause(context.latency.snapshotCopy);
  const folder = await mkdtemp(join(tmpdir(), 'local-cloud-copy-'));
  try {
    const file = join(folder, id);
    await findOriginal(context, region, { snapshotId, keepAs: file });
    await host.volumes.adoptSnapshot(id, file);
    const fullBytes = await host.volumes.snapshotBytes?.(id);
    if (store.snapshots.get(id) === undefined) await host.volumes.removeSnapshot(id);
    else store.snapshots.change(id, (current) => ({ ...current, state: 'completed', fullBytes }));
  } catch (error) {
    store.snapshots.change(id, (current) => ({ ...current, state: 'error' }));
    if (!(error instanceof ApiError)) throw error;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
