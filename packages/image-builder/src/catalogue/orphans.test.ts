import { expect, test } from 'vitest';
import { tagKeys, tags } from '../build/tags.js';
import { ec2Error, fakeEc2, type FakeCall } from '../testing/fake-ec2.js';
import { decideOrphans } from './orphans.js';
import { prune } from './prune.js';

const ours = { [tagKeys.image]: 'consul', [tagKeys.version]: 'v1', [tagKeys.status]: 'tested' };
const snapshot = (SnapshotId: string, record: Readonly<Record<string, string>> = ours) => ({
  SnapshotId,
  Tags: tags(record),
});
const of = (SnapshotId: string) => ({ BlockDeviceMappings: [{ Ebs: { SnapshotId } }] });

test('a snapshot of a deregistered image is an orphan, but one used by any image is not', () => {
  expect(decideOrphans([snapshot('snap-1'), snapshot('snap-2')], [of('snap-2')])).toEqual([
    { snapshotId: 'snap-1', name: 'consul', version: 'v1' },
  ]);
});

// Safety rule: volume snapshots hold user data, and snapshots with build tags belong to their build.
test('volume snapshots and snapshots with build tags are never orphans', () => {
  const building = { ...ours, [tagKeys.build]: 'consul-v1' };
  expect(decideOrphans([snapshot('snap-1', { 'moult:node': 'consul-1' })], [])).toEqual([]);
  expect(decideOrphans([snapshot('snap-1', building)], [])).toEqual([]);
});

/** A fake account with one revoked image; `deleting` handles the delete calls. */
function account(more: { readonly gone: boolean; readonly deleting?: (call: FakeCall) => void }) {
  const image = {
    ImageId: 'ami-1',
    CreationDate: '2030-01-01T00:00:00.000Z',
    State: 'available',
    ...of('snap-1'),
    Tags: tags({ ...ours, [tagKeys.status]: 'revoked' }),
  };
  return fakeEc2((call) => {
    if (call.action === 'DescribeImages') return { Images: more.gone ? [] : [image] };
    if (call.action === 'DescribeSnapshots') return { Snapshots: [snapshot('snap-1')] };
    if (call.action === 'DeleteSnapshot') more.deleting?.(call);
    return {};
  });
}

const deleted = (calls: readonly FakeCall[]): unknown[] =>
  calls.filter(({ action }) => action === 'DeleteSnapshot').map(({ input }) => input['SnapshotId']);

test('a prune killed between deleting an image and its snapshot is completed by the next one', async () => {
  const killed = account({
    gone: false,
    deleting: () => {
      throw Object.assign(new Error('killed here'), { name: 'UnauthorizedOperation' });
    },
  });
  await expect(prune(killed.ec2, { keep: 1, dryRun: false })).rejects.toThrow('killed here');
  const next = account({ gone: true });
  const orphan = { snapshotId: 'snap-1', name: 'consul', version: 'v1' };
  expect(await prune(next.ec2, { keep: 1, dryRun: true })).toEqual({ images: [], orphanSnapshots: [orphan] });
  expect(deleted(next.calls)).toEqual([]);
  expect(await prune(next.ec2, { keep: 1, dryRun: false })).toEqual({
    images: [],
    orphanSnapshots: [orphan],
  });
  expect(deleted(next.calls)).toEqual(['snap-1']);
});

test('a snapshot that EC2 reports as in use is kept without failing the prune', async () => {
  const { ec2 } = account({
    gone: true,
    deleting: () => {
      throw ec2Error('InvalidSnapshot.InUse');
    },
  });
  expect(await prune(ec2, { keep: 1, dryRun: false })).toEqual({ images: [], orphanSnapshots: [] });
});
