import { expect, test, vi } from 'vitest';
import * as contents from '../snapshot/contents.js';
import { cluster } from '../test-support/fake-acl-cluster.js';
import { consulBackup } from './backup.js';

test('a restore ends each session whose end deletes no key, and names the nodes of their clients', async () => {
  const { place, own } = await cluster('require');
  using _sessions = vi.spyOn(contents, 'readSessions').mockResolvedValue([
    { id: 'a', name: 'leader', node: 'orders-1', deletesKeys: false, locks: ['orders/leader'] },
    { id: 'b', name: 'worker', node: 'orders-2', deletesKeys: true, locks: ['orders/worker'] },
    { id: 'c', name: 'idle', node: 'orders-2', deletesKeys: true, locks: [] },
  ]);
  const lines = await consulBackup.releaseLocks?.({ ...place, snapshot: Uint8Array.of(1), saved: new Map() });
  expect(own.changes.toSorted()).toEqual(['PUT /v1/session/destroy/a', 'PUT /v1/session/destroy/c']);
  expect(lines?.at(-1)).toContain('on "orders-1", "orders-2"');
});
