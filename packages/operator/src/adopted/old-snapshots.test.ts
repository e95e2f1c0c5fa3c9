import { expect, test } from 'vitest';
import { notWayBack } from './old-snapshots.js';

// Safety rule: an upgrade that was aborted after one node may be finished when that node's snapshot is long over its time.
test('a snapshot by which a node goes back is kept beyond its time', () => {
  const snapshots = [{ id: 'snap-1' }, { id: 'snap-2' }];
  expect(notWayBack(snapshots, [{ snapshot: 'snap-2' }, {}])).toEqual([{ id: 'snap-1' }]);
});
