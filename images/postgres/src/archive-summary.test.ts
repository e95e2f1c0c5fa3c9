// @module-tag programs
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ArchiveNode } from './testing/archive-node.js';

const data = 'var/lib/moult/data/postgres';
const now = 1_800_000_000;

/** A member whose archive has days of WAL at 20 MB/s, in 403 directories a day. */
function createBusyNode(days: number): ArchiveNode {
  const node = new ArchiveNode();
  node.write(`${data}/major`, '17');
  node.write(`${data}/17/global/pg_control`, '\u0007\0\0\0\0\0\0\0');
  node.write('lib/pgbackrest', readFileSync(join(import.meta.dirname, 'testing/busy-archive.sh'), 'utf8'));
  node.write('lib/pgbackrest.conf', `days=${String(days)} delay=0 stanza=busy now=${String(now)}`);
  return node;
}

/** Runs shell code, and counts the directories of segments that it lists. */
function countListings(node: ArchiveNode, code: string) {
  node.write('requests');
  const { said } = node.run(`export BUSY_ARCHIVE_LOG=${node.path('requests')}; ${code}`);
  return { said, listings: node.read('requests')?.match(/17-1\/\w+/g)?.length };
}

test('with a summary, the ranges need only the oldest and the newest directory', { timeout: 120_000 }, () => {
  using node = createBusyNode(1);
  node.write(`${data}/archive-summary.json`, '{"busy":{"cut off');
  const { said, listings } = countListings(node, '$archive ranges');
  expect([JSON.parse(said), listings]).toEqual([
    { ranges: [{ from: now - 86_624, to: now }], hole: null },
    404,
  ]);
  expect(node.run('$archive summarize')).toEqual({ status: 0, said: '' });
  expect(countListings(node, '$archive ranges')).toEqual({ said, listings: 2 });
});

test('a recovery lists only the directories from its backup to its time', () => {
  using node = createBusyNode(14);
  // Each segment has an empty header, and a commit a day after the wanted time.
  node.write('lib/pgbackrest.real', '#!/bin/sh\nhead -c 20 /dev/zero >"$6"');
  const record = 'rmgr: Transaction len: 34, lsn: 0/1, prev 0/0, desc: COMMIT 2027-01-15 00:00:00.000000 UTC';
  node.write('waldump', `#!/bin/sh\necho '${record}'`);
  const backup = { stanza: 'busy', timeline: '1', first: '000000010000232800000007', lsn: '2328/7000100' };
  const time = new Date((now - 997 * 256 * 0.8389) * 1_000).toISOString();
  const { said, listings } = countListings(
    node,
    `cd ${node.path(data)}; echo '${JSON.stringify(backup)}' | ${node.path('lib/archive-wal')} target ${time} ${node.path('waldump')}`,
  );
  expect([said, listings]).toEqual(['current recovery_target=immediate\n', 5]);
});
