import { expect, test } from 'vitest';
import { paperCloud, type PaperCloud } from '../testing/paper-cloud.js';

const original = 'snap-00000001';
const query = `SourceRegion=us-east-1&SourceSnapshotId=${original}`;

async function createWithSnapshot(state: 'completed' | 'pending'): Promise<PaperCloud> {
  const cloud = await paperCloud();
  const volumeId = 'vol-00000001';
  await cloud.host.volumes.create(volumeId, { sizeGiB: 1 });
  await cloud.host.volumes.snapshot(volumeId, original);
  const facts = { sizeGiB: 1, encrypted: true, description: '', startTime: 0 };
  cloud.context.store.snapshots.put(original, {
    ...facts,
    id: original,
    volumeId,
    state,
    content: { kind: 'volume' },
  });
  return cloud;
}

test('a pending snapshot cannot be copied', async () => {
  const cloud = await createWithSnapshot('pending');
  expect(await cloud.refusal('CopySnapshot', query)).toBe('IncorrectState');
});

test('only 20 copies can be in progress', async () => {
  const cloud = await createWithSnapshot('completed');
  for (let count = 0; count < 20; count += 1) await cloud.call('CopySnapshot', query);
  expect(await cloud.refusal('CopySnapshot', query)).toBe('ResourceLimitExceeded');
});

test('a copy fails if its original is deleted meanwhile', async () => {
  const cloud = await createWithSnapshot('completed');
  const { snapshotId } = (await cloud.call('CopySnapshot', query)) as { readonly snapshotId: string };
  await cloud.call('DeleteSnapshot', `SnapshotId=${original}`);
  await cloud.clock.advance(2_000);
  await expect.poll(() => cloud.context.store.snapshots.get(snapshotId)?.state).toBe('error');
});
