// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { readRecording } from './test-support/recorded-kafka.js';

const program = join(import.meta.dirname, '../descriptions/kafka/logins.py');
const [acls, users] = [await readRecording('acls'), await readRecording('users')];

/** Logs each change with its input. A removal empties the list of ACLs, unless the file `stuck` exists. */
const tool = `#!/bin/sh
case $* in
*--list) cat acls ;;
*--describe*) cat users ;;
*) echo "$* <$(cat)" >>changes ;;
esac
case $* in *--remove*) [ -e stuck ] || : >acls ;; esac
`;

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-kafka-'));
  for (const [name, text] of Object.entries({ 'kafka-admin': tool, acls, users, changes: '' }))
    await writeFile(join(folder, name), text, { mode: 0o755 });
  return () => rm(folder, { recursive: true });
});

async function run(verb: string, variables: object = {}) {
  const env = {
    PATH: `${folder}:${process.env['PATH'] ?? ''}`,
    MOULT_USER: 'moult-a-00000000',
    MOULT_PASSWORD: 'secret',
    MOULT_PREFIX: 'a.',
    MOULT_POLICY: '',
    ...variables,
  };
  const { status, stdout, stderr } = spawnSync('python3', [program, verb], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  const changes = (await readFile(join(folder, 'changes'), 'utf8')).split('\n').filter(Boolean);
  return { status, stdout, stderr, changes };
}

test('a login gets its prefix, no right to change settings, and a password that is no argument', async () => {
  const { status, changes } = await run('issue');
  expect(status).toBe(0);
  expect(changes).toEqual([
    expect.stringMatching(/User:moult-a-00000000 .*=prefixed .*=Write .*--topic=a\. <$/),
    expect.stringMatching(/=prefixed .*--group=a\. <$/),
    expect.stringMatching(/=prefixed .*--transactional-id=a\. <$/),
    expect.stringMatching(/^ConfigCommand .*=\/dev\/stdin <SCRAM-SHA-512=password=secret$/),
  ]);
  expect(changes.join()).not.toMatch(/AlterConfigs|=All|--cluster/);
});

test('a policy names exact resources and prefixes', async () => {
  const MOULT_POLICY =
    '# audit\r\nread topic *\r\n\nwrite topic audit\nwrite topic m # exact\nuse group audit-*';
  expect((await run('issue', { MOULT_POLICY })).changes.slice(0, -1)).toEqual([
    expect.stringMatching(/=literal --operation=Read (--operation=Describe\w* )+--topic=\* <$/),
    expect.stringMatching(/=literal --operation=Write (--operation=Describe\w* )+--topic=audit --topic=m <$/),
    expect.stringMatching(/=prefixed .*--group=audit- <$/),
  ]);
});

test.each([
  [{ MOULT_USER: 'node' }, 'is reserved'],
  [{ MOULT_USER: 'app' }, 'is reserved'],
  [{ MOULT_PREFIX: 'orders/' }, 'like the name of a topic'],
  [{ MOULT_PREFIX: 'orders' }, 'would also cover orders2'],
  [{ MOULT_PREFIX: '_' }, 'covers the topic __consumer_offsets'],
  [{ MOULT_POLICY: 'use group a\nmanage topic m*' }, 'covers the topic moult'],
  [{ MOULT_POLICY: 'write topic moult' }, 'covers the topic moult'],
  [{ MOULT_POLICY: 'write topic *' }, 'covers the topic moult'],
  [{ MOULT_POLICY: 'use group a\nread topics a' }, 'Line 2'],
  [{ MOULT_POLICY: '# nothing' }, 'no rule'],
])('the request %j is refused before anything changes', async (variables, reason) => {
  expect(await run('issue', variables)).toMatchObject({
    status: 3,
    stderr: expect.stringContaining(reason) as unknown,
    changes: [],
  });
});

test("a revocation removes all of the user's ACLs, and then its credential", async () => {
  const { status, changes } = await run('revoke');
  expect(status).toBe(0);
  expect(changes.pop()).toContain('--entity-name=moult-a-00000000 --delete-config=SCRAM-SHA-512');
  expect(
    changes.map((line) => line.match(/--(cluster|(topic|group|transactional-id)=\S+)/g)?.join()).sort(),
  ).toEqual(['--cluster', '--group=a.', '--topic=a.', '--transactional-id=a.']);
});

test('a revocation fails while an ACL remains', async () => {
  await writeFile(join(folder, 'stuck'), '');
  expect(await run('revoke')).toMatchObject({ status: 1, stderr: 'moult-a-00000000 still has ACLs\n' });
});

test('the list has the users with only ACLs or only a credential, and fails on a printed error', async () => {
  await writeFile(join(folder, 'users'), users.replace('moult-b', 'moult-c'));
  expect((await run('list')).stdout).toBe('app\nmoult-a-00000000\nmoult-b-00000000\nmoult-c-00000000\n');
  await writeFile(join(folder, 'acls'), 'Error while executing ACL command: timed out\n');
  expect(await run('list')).toMatchObject({ status: 1, stdout: '' });
});
