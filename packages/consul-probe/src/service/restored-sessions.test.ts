import { expect, test, vi } from 'vitest';
import * as contents from '../snapshot/contents.js';
import { cluster } from '../test-support/fake-acl-cluster.js';
import { consulBackup } from './backup.js';
import * as loader from './loader.js';

test('a restore ends each session whose end deletes no key, and names the nodes of their clients', async () => {
  const { place, own } = await cluster('require');
  const idle = { name: 'idle', node: 'orders-2', deletesKeys: true, locks: [] };
  using _snapshot = vi.spyOn(loader, 'takeSnapshot').mockResolvedValue(Uint8Array.of(2));
  using _sessions = vi
    .spyOn(contents, 'readSessions')
    .mockResolvedValueOnce([
      { id: 'a', name: 'leader', node: 'orders-1', deletesKeys: false, locks: ['orders/leader'] },
      { ...idle, id: 'b', locks: ['orders/worker'] },
      { ...idle, id: 'c' },
      { ...idle, id: 'd' },
    ])
    // This one has taken a lock since the load.
    .mockResolvedValueOnce([{ ...idle, id: 'd', locks: ['orders/new'] }]);
  const lines = await consulBackup.releaseLocks?.({ ...place, snapshot: Uint8Array.of(1), saved: new Map() });
  expect(own.changes).toEqual(['PUT /v1/session/destroy/c', 'PUT /v1/session/destroy/a']);
  expect(lines?.at(-1)).toContain('on "orders-1", "orders-2"');
});
