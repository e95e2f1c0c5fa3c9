// @module-tag programs
import { expect, test } from 'vitest';
import { Member } from './testing/member.js';

const noted = '/service/orders-17/initialize';
const system = '7587700000000000000';
const givenUp = '0000000000';
/** The etcd keys of a PostgreSQL 15 cluster that is paused without a leader while one member converts its data to 17. */
const waiting = {
  '/service/orders/config': '{"pause":true}',
  '/service/orders/members/pg-1': '{"pause":true}',
};
const standby = { major: '15', '15/global/pg_control': 'shut down in recovery' };
/**
 * Test cases: standbys that have a complete copy of the PostgreSQL 15 data, and have run on it since an attempted upgrade to 17 without a
 * restart of the systemd service.
 */
const copiedAnew = Object.entries<Record<string, string>>({
  'a conversion that was cut off': {},
  'a conversion that failed': { before: '15' },
  'a rollback': { before: '17', '17/global/pg_control': 'shut down' },
}).map(([what, notes]): [string, Record<string, string>] => [
  `a standby that has copied 15 after ${what}`,
  { ...standby, ...notes, copying: '15', '15/postmaster.opts': '' },
]);

test('before PostgreSQL 17 has led, a standby rolls back to 15, and 17 can never lead', () => {
  using member = new Member(standby, waiting);
  expect(member.run('convert-data', 'undo')).toMatchObject({ status: 0 });
  expect(member.etcd).toMatchObject({ [noted]: givenUp });
  expect(member.asked).toContain('edit-config orders --force --quiet -s pause=null');
});

// Safety rule: the volume of the member that converted its data to 17 has the only copy of the newest writes.
test.each<[string, Record<string, string>]>([
  ['a standby', standby],
  ['a standby that copies', { ...standby, major: '17', copying: '17', before: '15' }],
  [
    'a standby whose copy does not stream yet',
    {
      ...standby,
      major: '17',
      copying: '17',
      before: '15',
      '17/global/pg_control': '',
      '17/backup_manifest': '',
    },
  ],
  ...copiedAnew,
])('once PostgreSQL 17 has led, %s does not discard its writes unless told to', (_, data) => {
  const etcd = { ...waiting, [noted]: system };
  using member = new Member(data, etcd);
  const refused = member.run('convert-data', 'undo');
  expect(refused).toMatchObject({ status: 1, said: expect.stringContaining('type resume') as string });
  expect(refused.said).toContain('type: sudo');
  expect(refused.said).toContain('convert-data undo 17');
  expect([member.etcd, member.asked]).toEqual([etcd, '']);
  expect(member.run('convert-data', 'undo', '17')).toMatchObject({ status: 0 });
  expect(member.etcd).toMatchObject({ [noted]: givenUp });
  expect(member.asked).toContain('pause=null');
  expect(member.read('major')).toBe('15');
});

// Safety rule: a rollback of a major upgrade must not switch away from the only PostgreSQL version that has the data.
test.each<[string, Record<string, string>]>([
  ...copiedAnew,
  [
    'a standby that still copies 15 after a conversion that failed',
    { major: '15', copying: '15', before: '15' },
  ],
  ['a standby that still copies 15 and has forgotten 17', { major: '15', copying: '15', before: '17' }],
])('while 15 merely has no leader, %s has nothing to undo', (_, data) => {
  const etcd = { '/service/orders/initialize': system, '/service/orders/members/pg-1': '{}' };
  using member = new Member(data, etcd);
  const refused = member.run('convert-data', 'undo', '15');
  expect(refused).toMatchObject({ status: 1, said: expect.stringContaining('nothing to undo') as string });
  expect([member.etcd, member.asked]).toEqual([etcd, '']);
});

// Safety rule: two major versions never accept writes at the same time.
test.each([
  ['leads', { '/service/orders-17/leader': 'pg-2' }, 'pg-2 takes writes with PostgreSQL 17'],
  ['may lead unseen', { '/service/orders-17/config': '{"pause":true}' }, 'its Patroni is paused'],
])('while a member %s with PostgreSQL 17, no member rolls back to 15', (_, keys, said) => {
  const etcd = { ...waiting, [noted]: system, ...keys };
  using member = new Member(standby, etcd);
  const refused = member.run('convert-data', 'undo', '17');
  expect(refused).toMatchObject({ status: 1, said: expect.stringContaining(said) as string });
  expect([member.etcd, member.asked]).toEqual([etcd, '']);
});

// Safety rule: a former leader's data must not be discarded by mistake. Its control file does not show that it led, because Patroni first
// starts it as a standby.
test.each([
  [
    'has led before is not discarded by mistake',
    { '17/pg_wal/00000002.history': '1 0/1 no recovery target' },
    1,
  ],
  ['has never led is discarded', {}, 0],
])('converted data that PostgreSQL has started as a standby, and %s', (_, history, status) => {
  const data = {
    major: '17',
    before: '15',
    converted: 'shut down',
    '17/global/pg_control': 'in archive recovery',
    '15/global/pg_control.old': 'shut down',
    ...history,
  };
  using member = new Member(data, { [noted]: system, '/service/orders/members/pg-2': '{"pause":true}' });
  const undone = member.run('convert-data', 'undo');
  expect(undone.status, undone.said).toBe(status);
  expect(undone.said).toContain(status === 0 ? '' : 'PostgreSQL 17 may have taken writes');
  expect(member.read('major')).toBe(status === 0 ? '15' : '17');
});

// Safety rule: a new, empty cluster would accept writes while another member has the data.
test.each([
  ['has had data of another version bootstraps no cluster', { before: '15' }, false],
  ['is new may bootstrap a cluster', {}, true],
])('a member that %s', (_, data, founds) => {
  using member = new Member({ major: '17', ...data }, { [noted]: system });
  expect(member.run('postgres-configure')).toEqual({ status: 0, said: '' });
  const patroni = JSON.parse(member.read('../../run/patroni.json') ?? '') as object;
  expect('bootstrap' in patroni).toBe(founds);
});

test('a manual rollback first stops the conversion that runs on this member', () => {
  using member = new Member(
    { major: '15', converting: '15', '15/global/pg_control.old': 'shut down' },
    waiting,
  );
  expect(member.run('convert-data', 'undo')).toMatchObject({ status: 0 });
  expect(member.asked).toMatch(
    /kill --signal=KILL moult-data-convert\.service[\s\S]*start postgres\.service/,
  );
});

test('a cluster that waits for no conversion has nothing to undo', () => {
  using member = new Member(standby, { '/service/orders/members/pg-1': '{}' });
  const refused = member.run('convert-data', 'undo');
  expect(refused).toMatchObject({ status: 1, said: expect.stringContaining('nothing to undo') as string });
});

// Safety rule: if a node returns with data of a major version that the cluster has since rolled back from, it must not accept writes.
test.each([
  [
    'that had converted copies another member’s data',
    {
      converted: 'shut down',
      '17/global/pg_control': 'in production',
      '15/global/pg_control.old': 'shut down',
    },
    { copying: '15', '15/global/pg_control.old': null, '17/global/pg_control': null },
  ],
  [
    'whose converted data was never started reuses its old files',
    { converted: 'shut down', '17/global/pg_control': 'shut down', '15/global/pg_control.old': 'shut down' },
    { converting: '15', '15/global/pg_control.old': 'shut down' },
  ],
  [
    'that had a copy reuses its old files',
    { '17/global/pg_control': 'in archive recovery', '15/global/pg_control': 'shut down in recovery' },
    { copying: null, '15/global/pg_control': 'shut down in recovery', '17/global/pg_control': null },
  ],
])('after the others have rolled back to 15, a member %s', (_, data, expected) => {
  using member = new Member({ major: '17', before: '15', ...data }, { [noted]: givenUp });
  expect(member.run('convert-data', 'settle')).toMatchObject({ status: 0 });
  expect(member.read('major')).toBe('15');
  for (const [path, text] of Object.entries(expected))
    expect([path, member.read(path)]).toEqual([path, text]);
});

test('converted data that was not abandoned is kept', () => {
  using member = new Member(
    { major: '17', before: '15', '17/global/pg_control': 'in production' },
    { [noted]: system },
  );
  expect(member.run('convert-data', 'settle')).toEqual({ status: 0, said: '' });
  expect(member.read('major')).toBe('17');
});

// Safety rule: a control file does not prove that a standby's copy is complete. After a power failure it may exist although the data never
// reached the disk.
test.each([
  ['has no backup manifest is restarted', {}, null],
  ['has a backup manifest is complete', { '15/backup_manifest': '{}' }, 'in archive recovery'],
  [
    'PostgreSQL has run on is complete, also after pg_rewind',
    { '15/postmaster.opts': 'postgres' },
    'in archive recovery',
  ],
])('a copy that %s', (_, data, control) => {
  using member = new Member({
    major: '15',
    copying: '15',
    '15/global/pg_control': 'in archive recovery',
    ...data,
  });
  expect(member.run('postgres-configure')).toEqual({ status: 0, said: '' });
  expect(member.read('15/global/pg_control')).toBe(control);
  expect(member.read('copying')).toBe(control === null ? '15' : null);
});

test.each([
  [
    'fails',
    'echo "ERROR:  there is no way from 1.3 to 1.4" >&2',
    'note: there is no way from 1.3 to 1.4. Mend that',
  ],
  ['succeeds', ':', ''],
])('an extension update that %s after a conversion is reported correctly', (_, statement, said) => {
  const postgres = `case "$*" in *pg_is_in_recovery*) echo f ;; *) ${statement} ;; esac`;
  const file = 'upgrade/update_extensions.sql';
  using member = new Member({ major: '17', [file]: 'alter extension feed update;' }, {}, postgres);
  const ran = member.run('convert-data', 'convert', '17');
  expect(ran).toMatchObject({ status: 0, said: expect.stringContaining(said) as string });
  expect(member.read(file) === null).toBe(said === '');
});
