// @module-tag programs
import { rmSync, utimesSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ArchiveNode } from './testing/archive-node.js';

const data = 'var/lib/moult/data/postgres/17';
const nameSegment = (timeline: number, number: number): string =>
  [timeline, 1, number].map((part) => part.toString(16).toUpperCase().padStart(8, '0')).join('');

/** A standby whose primary writes segment 64 of timeline 4. Timeline 1 has ended in segment 16, 2 in segment 32, and 3 was abandoned. */
function createStandby(answer = `7-first ${nameSegment(4, 64)} f`): ArchiveNode {
  const node = new ArchiveNode();
  node.write(`${data}/global/pg_control`, '\u0007\0\0\0\0\0\0\0');
  node.write(`${data}/postgresql.conf`, "primary_conninfo = 'user=replicator host=127.0.0.1 port=5432'\n");
  node.write('run/postgres/patroni.json', '{}');
  node.write('answer', `${answer} \n1\t1/100000A0\tno target\n\n2\t1/20000100\tno target\n`);
  node.write('bin/psql', `#!/bin/sh\necho >>${node.path('queries')}; cat ${node.path('answer')}\n`);
  return node;
}

const fetch = (node: ArchiveNode, name: string, path = 'pg_wal/RECOVERYXLOG') =>
  node.run(`cd ${node.path(data)}; $archive fetch ${name} ${path}`).status;

test("a standby fetches only the segments of the primary's own history", () => {
  using node = createStandby();
  const wanted = [nameSegment(1, 15), nameSegment(2, 16), nameSegment(2, 31), nameSegment(4, 32)];
  const abandoned = [nameSegment(1, 16), nameSegment(1, 17), nameSegment(2, 32), nameSegment(3, 33)];
  expect([...abandoned, ...wanted].map((name) => fetch(node, name))).toEqual([1, 1, 1, 1, 0, 0, 0, 0]);
  expect(node.read('calls')?.match(/(?<=--stanza=7-first .*archive-get )\w+/g)).toEqual(wanted);
});

test('a standby with another history of the data fetches nothing', () => {
  using node = createStandby();
  node.write(`${data}/moult-history`, 'restore-1\n');
  expect([fetch(node, nameSegment(4, 40)), node.read('calls')]).toEqual([1, null]);
});

test.each([
  ['still has the segment', `7-first ${nameSegment(4, 64)} t`],
  ['has not finished the segment', `7-first ${nameSegment(4, 40)} f`],
])('S3 is not used if the primary %s', (_, answer) => {
  using node = createStandby(answer);
  expect([fetch(node, nameSegment(4, 40)), node.read('calls')]).toEqual([1, null]);
});

test('history files, a rewind and a promotion wait for neither the primary nor S3', () => {
  using node = createStandby();
  const statuses = [
    fetch(node, '00000005.history', 'pg_wal/RECOVERYHISTORY'),
    fetch(node, nameSegment(4, 40), node.path(`${data}/pg_wal/RECOVERYXLOG`)),
  ];
  node.write(`${data}/promote`);
  expect([...statuses, fetch(node, nameSegment(4, 40))]).toEqual([1, 1, 1]);
  expect([node.read('queries'), node.read('calls')]).toEqual([null, null]);
});

test('a primary that hangs delays only one call, and for seconds', () => {
  using node = createStandby();
  node.write('bin/psql', `#!/bin/sh\necho >>${node.path('queries')}; exec sleep 600\n`);
  expect([fetch(node, nameSegment(4, 40)), fetch(node, nameSegment(2, 31))]).toEqual([1, 1]);
  expect([node.read('queries'), node.read('calls')]).toEqual(['\n', null]);
});

test.each([
  [1, 'the archive lacks'],
  [39, 'cannot fetch'],
  [124, 'cannot fetch'],
])('after the status %i of pgBackRest, the log says: %s', (status, words) => {
  using node = createStandby();
  node.write('lib/pgbackrest', `#!/bin/sh\nexit ${String(status)}\n`);
  const name = nameSegment(4, 40);
  expect(node.run(`cd ${node.path(data)}; $archive fetch ${name} pg_wal/RECOVERYXLOG`)).toEqual({
    status: 1,
    said: `archive: ${words} ${name}\n`,
  });
});

test('a failing archive never stops the standby, and is tried again later', () => {
  using node = createStandby();
  node.write('s3-down');
  expect(fetch(node, nameSegment(4, 40))).toBe(1);
  rmSync(node.path('s3-down'));
  utimesSync(node.path('run/postgres-archive/work/fetch-paused'), 0, 0);
  expect(fetch(node, nameSegment(4, 40))).toBe(0);
  node.write('lib/archive-standby.sh', 'fetch_wal() { exit 127; }');
  expect(fetch(node, nameSegment(4, 40))).toBe(1);
});
