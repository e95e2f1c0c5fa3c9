import { expect, test } from 'vitest';
import { withoutRollbackSnapshots } from './old-snapshots.js';

// Safety rule: an upgrade that was aborted after one node may be finished long after that node's snapshot has expired.
test('a snapshot that a rollback needs is kept after it expires', () => {
  const snapshots = [{ id: 'snap-1' }, { id: 'snap-2' }];
  expect(withoutRollbackSnapshots(snapshots, [{ snapshot: 'snap-2' }, {}])).toEqual([{ id: 'snap-1' }]);
});
