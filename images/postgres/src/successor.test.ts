// @module-tag programs
import { expect, test, vi } from 'vitest';
import { createConvertingPrimary } from './testing/converting-primary.js';
import { Member } from './testing/member.js';

vi.setConfig({ testTimeout: 60_000 });

const strict = { synchronous_mode: true, synchronous_mode_strict: true };
const successorKey = '/service/orders-17/successor';
const syncKey = '/service/orders-17/sync';

test('a conversion converts a standby in place, and keeps strict synchronous mode', () => {
  using member = createConvertingPrimary(strict);
  expect(member.run('convert-data', 'convert', '17')).toEqual({ status: 0, said: '' });
  expect(JSON.parse(member.etcd['/service/orders-17/config'] ?? '')).toEqual(strict);
  expect(member.etcd[successorKey]).toBe('pg-2');
  // The second command delivers the WAL of the index check.
  expect(member.read('../sent')).toMatch(/link-data unpack 15[^]*tar -xz/);
  // Otherwise Patroni would promote only a former synchronous standby after a rollback, and that one may have no old data.
  expect(member.etcd).not.toHaveProperty(['/service/orders/sync']);
});

test('a conversion keeps the old version if no standby can be converted in place', () => {
  using member = createConvertingPrimary(strict, `case "$*" in *'-f - '*) exit 3 ;; esac`);
  const { status, said } = member.run('convert-data', 'convert', '17');
  expect([status, said]).toEqual([1, expect.stringContaining('no standby can convert its files in place')]);
  expect([member.read('major'), member.read('converting')]).toEqual(['15', '15']);
  expect(member.asked).toMatch(/start postgres.service\n$/);
});

const oldData = { major: '15', '15/global/pg_control': 'in archive recovery' };
const linkedData = { ...oldData, 'linked/PG_VERSION': '17', 'linked/global/pg_control': 'shut down' };
const paused = { '/service/orders/config': '{"pause":true}' };
const led = {
  ...paused,
  '/service/orders-17/leader': 'pg-2',
  '/service/orders-17/config': JSON.stringify(strict),
};
const streaming = `case "$*" in *pg_stat_wal_receiver*) echo streaming ;; *pg_is_in_recovery*) echo t ;; esac`;

test('the successor switches to its linked data without a runner, and gives up the old data first', () => {
  using member = new Member(linkedData, { ...led, [successorKey]: 'pg-1' }, streaming);
  expect(member.run('convert-data', 'follow').status).toBe(0);
  expect(['major', 'before', 'copying'].map((name) => member.read(name))).toEqual(['17', '15', null]);
  expect(member.run('postgres-configure').status).toBe(0);
  expect([member.read('17/global/pg_control'), member.read('15/global/pg_control')]).toEqual([
    'shut down',
    null,
  ]);
  expect(member.etcd).not.toHaveProperty([successorKey]);
});

test.each([
  ['the conversion is undone', { '/service/orders/config': '{}', [successorKey]: 'pg-1' }],
  ['another standby is the successor', { ...led, [successorKey]: 'pg-3' }],
])('linked data is discarded if %s', (_, etcd) => {
  using member = new Member(linkedData, etcd, streaming);
  expect(member.run('convert-data', 'follow').status).toBe(0);
  expect(['major', 'linked/PG_VERSION'].map((name) => member.read(name))).toEqual(['15', null]);
  expect(member.read('15/global/pg_control')).toBe('in archive recovery');
});

test('another standby waits for the successor before it copies the data, and keeps its old files', () => {
  using member = new Member(oldData, { ...led, [successorKey]: 'pg-3' }, streaming);
  const key = member.path(`../../etcd${successorKey}`);
  member.replaceProgram('sleep', `cp ${member.path('major')} ${member.path('waited-with')}; rm ${key}`);
  expect(member.run('convert-data', 'copy', '17').status).toBe(0);
  expect(['waited-with', 'major'].map((name) => member.read(name))).toEqual(['15', '17']);
  expect(member.read('15/global/pg_control')).toBe('in archive recovery');
});

/** Runs one round of the successor's wait, while Patroni does not list it as synchronous yet. Returns the keys in etcd after it. */
function waitAsSuccessor(files: Readonly<Record<string, string>>, etcd: Readonly<Record<string, string>>) {
  const keys = {
    '/service/orders-17/config': JSON.stringify(strict),
    [successorKey]: 'pg-1',
    [syncKey]: '{"leader":"pg-2","sync_standby":null}',
  };
  using member = new Member({ major: '17', before: '15', ...files }, { ...keys, ...etcd }, streaming);
  member.replaceProgram('sleep', 'exit 9');
  expect(member.run('convert-data', 'copy', '17').status).toBe(9);
  return member.etcd;
}

const history = { '17/pg_wal/00000002.history': '1' };

test('the successor may take over from a lost primary before Patroni lists it as synchronous', () => {
  expect(waitAsSuccessor(history, {})).not.toHaveProperty([syncKey]);
});

test.each([
  ['while the primary leads', history, { '/service/orders-17/leader': 'pg-2' }],
  ["without the primary's timeline", {}, {}],
])('the successor does not take over %s', (_, files, etcd) => {
  expect(waitAsSuccessor(files, etcd)).toHaveProperty([syncKey]);
});

test('an undo on the successor names a member that can do it', () => {
  using member = new Member({ major: '17', before: '15' }, { [successorKey]: 'pg-1' });
  const { status, said } = member.run('convert-data', 'undo');
  expect([status, said]).toEqual([1, expect.stringContaining('on a standby that still runs it')]);
});

test('a copy in progress confirms no commit, because pg_basebackup uses no slot', () => {
  using member = new Member({ major: '17' });
  expect(member.run('postgres-configure').status).toBe(0);
  expect(JSON.parse(member.read('../../run/patroni.json') ?? '')).toHaveProperty(
    'postgresql.basebackup',
    expect.arrayContaining(['no-slot']),
  );
});

test('a rollback that was undone can be repeated, although its first member has no old data', () => {
  const systemKey = '/service/orders/initialize';
  const converted = { major: '17', '17/global/pg_control': 'shut down' };
  using first = new Member(converted, { [systemKey]: '0000000000' });
  expect(first.run('convert-data', 'restore', '15').status).toBe(0);
  expect(first.run('convert-data', 'settle').status).toBe(0);
  expect(['major', 'copying'].map((name) => first.read(name))).toEqual(['15', '15']);

  using keeper = new Member({ ...converted, '15/global/pg_control': 'shut down in recovery' }, first.etcd);
  keeper.replaceProgram('../postgresql/15/bin/pg_controldata', 'echo "Database system identifier: 7654321"');
  expect(keeper.run('convert-data', 'restore', '15').status).toBe(0);
  expect(keeper.etcd[systemKey]).toBe('7654321');
});
