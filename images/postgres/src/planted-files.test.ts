// @module-tag programs
import { expect, test, vi } from 'vitest';
import { createConvertingPrimary } from './testing/converting-primary.js';
import { Member } from './testing/member.js';

vi.setConfig({ testTimeout: 60_000 });

const run = '../../run';

/** Replaces each file by a link to a file of root, and returns the state of root's files. */
function plantLinks(member: Member, names: readonly string[], text = '{}'): object {
  for (const [index, name] of names.entries()) {
    member.root.write(`file-${String(index)}`, text);
    member.plantLink(name, `file-${String(index)}`);
  }
  return member.root.read();
}

test('a start replaces planted links, and writes nothing through them', () => {
  using member = new Member({ '17/PG_VERSION': '17\n' });
  const before = plantLinks(member, ['major.new', `${run}/patroni.json`]);
  expect(member.run('postgres-configure')).toEqual({ status: 0, said: '' });
  expect(member.run('apply-settings')).toEqual({ status: 0, said: '' });
  expect(member.root.read()).toEqual(before);
  expect(member.read('major')).toBe('17');
  expect(member.read(`${run}/patroni.json`)).toContain('"work_mem": "8MB"');
});

test('the settings are not merged into a file of root', () => {
  using member = new Member({ major: '17' });
  const before = plantLinks(member, [`${run}/patroni.json`]);
  expect(member.run('apply-settings').status).not.toBe(0);
  expect(member.root.read()).toEqual(before);
});

test('a conversion writes nothing through planted links', () => {
  using member = createConvertingPrimary({ ttl: 30 });
  const logs = ['upgrade.log', 'initdb.log', 'settings.log', 'complete.log', 'mended'];
  const inRun = [...logs, 'known-settings', 'settings.conf'].map((name) => `${run}/${name}`);
  const before = plantLinks(member, [...inRun, 'major.new', 'before.new', 'converting.new']);
  const converted = member.run('convert-data', 'convert', '17');
  expect(member.root.read()).toEqual(before);
  expect(converted).toEqual({ status: 0, said: '' });
  expect(['major', 'before', 'converted'].map((name) => member.read(name))).toEqual([
    '17',
    '15',
    'shut down',
  ]);
});

test('a conversion runs every program that reads the files of postgres as that user', () => {
  using member = createConvertingPrimary({ ttl: 30 });
  expect(member.run('convert-data', 'convert', '17').status).toBe(0);
  // Root's psql only queries the standbys over the network.
  expect(member.users.filter((line) => line.endsWith(' root'))).toEqual(['psql root']);
  expect(member.users).toEqual(expect.arrayContaining(['patronictl postgres', 'pg_controldata postgres']));
});

test('an undo renames nothing in a linked folder', () => {
  using member = new Member({ major: '15', converting: '15' });
  member.root.write('folder/pg_control.old', 'of root');
  member.plantLink('15/global', 'folder');
  const before = member.root.read();
  expect(member.run('convert-data', 'undo-cut-off').status).not.toBe(0);
  expect(member.root.read()).toEqual(before);
});

const refusal = (name: string) => ({
  status: 1,
  said: expect.stringContaining(
    `/${name} must be a regular file that contains only a major version`,
  ) as string,
});

test.each([
  ['major', { major: '../etcd', copying: '../etcd' }],
  ['major', { major: '17/../../postgresql/17' }],
  ['major', { major: '17\n15' }],
  ['17/PG_VERSION', { '17/PG_VERSION': '../etcd' }],
  ['before', { major: '17', before: '../etcd' }],
  ['copying', { major: '17', copying: '-1' }],
  ['converting', { major: '17', converting: '$(id)' }],
])('a start refuses an odd %s in %j, and deletes nothing', (name, files) => {
  const abandoned = { '/service/orders-17/initialize': '0000000000' };
  using member = new Member({ ...files, '../etcd/db': 'votes' }, abandoned);
  expect(member.run('postgres-configure')).toEqual(refusal(name));
  expect(member.read('../etcd/db')).toBe('votes');
});

test.each([
  ['before', { major: '17', before: '../etcd', converted: '', '17/global/pg_control': '' }],
  ['before', { major: '17', before: '../etcd', copying: '17' }],
  ['converting', { major: '17', converting: '../etcd' }],
])('a manual undo refuses an odd %s in %j before it stops PostgreSQL', (name, files) => {
  using member = new Member({ ...files, '../etcd/db': 'votes' });
  expect(member.run('convert-data', 'undo', '17')).toEqual(refusal(name));
  expect(member.read('../etcd/db')).toBe('votes');
  expect(member.asked).not.toContain('postgres.service');
});

test('a link in place of major is refused, and the message does not quote its target', () => {
  using member = new Member({});
  plantLinks(member, ['major'], 'hunter2');
  const started = member.run('postgres-configure');
  expect(started).toEqual(refusal('major'));
  expect(started.said).not.toContain('hunter2');
});
