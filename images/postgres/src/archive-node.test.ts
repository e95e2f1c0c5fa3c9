// @module-tag programs
import { readdirSync, rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ArchiveNode } from './testing/archive-node.js';

const data = 'var/lib/moult/data/postgres';
const folder = 'var/lib/moult/data/restore.staged/r';
const [first, second, later] = [
  '000000010000000000000003',
  '000000010000000000000004',
  '000000020000000000000005',
];

/** A member that was the primary on timeline 1, and has not archived its last segments. */
function createFormerPrimary() {
  const node = new ArchiveNode();
  node.write(`${data}/major`, '17');
  node.write(`${data}/17/global/pg_control`, '\u0007\0\0\0\0\0\0\0');
  for (const name of [first, second, later]) {
    node.write(`${data}/17/pg_wal/${name}`, `WAL ${name}`);
    node.write(`${data}/17/pg_wal/archive_status/${name}.ready`);
  }
  return node;
}

const push = (node: ArchiveNode, name: string) =>
  node.run(`$archive push ${node.path(`${data}/17/pg_wal/${name}`)}`);
const listUploads = (node: ArchiveNode) =>
  node.read('calls')?.match(/(?<=--stanza=7-first .*archive-push .*)\w{24}$/gm);

test('the WAL that Patroni hands over before a rewind is kept until the archive has it', () => {
  using node = createFormerPrimary();
  node.write('s3-down');
  expect([push(node, first), push(node, second)].map(({ status }) => status)).toEqual([0, 0]);
  expect(node.read('calls')).toBeNull();
  rmSync(node.path(`${data}/17/pg_wal`), { recursive: true });
  expect(node.run('$archive upload').status).toBe(1);
  expect(node.read(`${data}/unarchived/7-first/${first}`)).toBe(`WAL ${first}`);
  rmSync(node.path('s3-down'));
  expect(node.run('$archive flush').status).toBe(0);
  expect(listUploads(node)).toEqual([first, first, second]);
  expect(readdirSync(node.path(`${data}/unarchived/7-first`))).toEqual([]);
});

test('without room for copies, a failing archive delays the rejoin by one upload', () => {
  using node = createFormerPrimary();
  node.write('volume-full');
  expect(push(node, first).status).toBe(0);
  node.write('s3-down');
  expect([push(node, second), push(node, later)].map(({ status }) => status)).toEqual([1, 1]);
  expect(listUploads(node)).toEqual([first, second]);
  expect(readdirSync(node.path(`${data}/unarchived/7-first`))).toEqual([]);
});

test('a standby that needed no rewind uploads the segments of earlier timelines', () => {
  using node = createFormerPrimary();
  node.write(`${data}/17/pg_wal/00000002.history`);
  expect(node.run('$archive upload')).toEqual({ status: 0, said: '' });
  expect(node.read('calls')).toBeNull();
  node.write('standby');
  for (const _ of [1, 2]) expect(node.run('$archive upload')).toEqual({ status: 0, said: '' });
  expect(listUploads(node)).toEqual([first, second]);
});

test('every member reports an archive that it cannot write, until it can', () => {
  using node = new ArchiveNode();
  const library = `lib=${node.path('lib')} run=${node.path('run/postgres-archive')}; . $lib/archive-schedule.sh`;
  const runOnce = () => node.run(`${library}; sleep() { exit; }; schedule_backups() { wait; }; run_schedule`);
  node.write('s3-down');
  runOnce();
  expect(node.read('run/postgres-archive/work/denied')).toBe('ERROR: denied\n');
  rmSync(node.path('s3-down'));
  runOnce();
  expect(node.read('run/postgres-archive/work/denied')).toBeNull();
});

test("another environment's key reaches only the input of the recovery's unit", () => {
  using node = new ArchiveNode();
  const { said } = node.run(`printf s3cr%s et | $archive recover ${node.path(folder)} TIME 17 bucket prod`);
  expect(said).toBe('working started\n');
  expect(node.read('unit-input')).toMatch(
    /repo1-path=\/moult\/prod\/orders\/archive\n.*cipher-pass=s3cret\n/s,
  );
  expect(node.read('calls')).toContain('RuntimeDirectory=moult-recovery');
  expect(node.run(`grep -rl s3cret ${node.path('')}`).said).toBe(`${node.path('unit-input')}\n`);
});

test.each([
  ['active', 'postgres.log'],
  ['failed', 'errors'],
  ['inactive', 'done'],
  ['inactive', 'patroni.db'],
])('root follows no link while the recovery is %s: %s', (state, name) => {
  using node = new ArchiveNode();
  node.write('unit', state);
  node.root.write('secret', 'restored log file "ABCDEF"');
  node.root.plantLink(node.path(`${folder}/${name}`), 'secret');
  if (name === 'patroni.db') node.write(`${folder}/done`, 'well');
  const { said } = node.run(`$archive recover ${node.path(folder)} TIME 17`);
  expect(said).toMatch(/working|failed|done/);
  expect(said).not.toMatch(/ABCDEF|cmVzdG9yZWQg/);
  expect(node.read('calls') ?? '').not.toContain(`${node.path(folder)}/`);
});

test('the description of a recovery is one line of printable text', () => {
  using node = new ArchiveNode();
  node.write(`${folder}/done`, 'well\nforged\u001B[2J\n');
  node.write(`${folder}/patroni.db`, 'db');
  expect(node.run(`$archive recover ${node.path(folder)} TIME 17`).said).toBe('done wellforged[2J\nZGI=');
});

test("archiving is turned on without following a link in place of Patroni's configuration", () => {
  using node = new ArchiveNode();
  const config = 'run/postgres/patroni.json';
  node.root.write('file', '{}');
  const before = node.root.read();
  node.root.plantLink(node.path(config), 'file');
  expect(node.run('$archive configure').status).not.toBe(0);
  expect(node.root.read()).toEqual(before);
  rmSync(node.path(config));
  node.write(config, '{}');
  expect(node.run('$archive configure')).toEqual({ status: 0, said: '' });
  expect(node.read(config)).toContain('"archive_mode": "on"');
  expect(node.read(config)).toMatch(/"restore_command": ".*archive fetch %f %p"/);
});

test('a base backup is exempt from the timeouts of the cluster’s sessions', () => {
  using node = new ArchiveNode();
  const { said } = node.run(`. ${node.path('lib/archive-schedule.sh')}
    major_here() { echo 17; }
    run_in_stanza() { env | grep PGOPTIONS; }
    run_on_primary backup`);
  expect(said).toContain('-c statement_timeout=0 -c idle_session_timeout=0');
});
