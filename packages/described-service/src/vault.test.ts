// @module-tag programs
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { shippedDescriptions } from './files.js';
import { valuesAt } from './format/expression.js';
import { loadDescription } from './format/load.js';

const file = shippedDescriptions().find(({ name }) => name === 'vault') ?? { name: 'vault', path: '' };
const { needs = [], programs } = (await loadDescription(file)).description;

let folder: string;

// The folder stands for `/proc`, with one server. Its `nsenter` runs the command as the current user.
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'moult-vault-'));
  mkdirSync(join(folder, '1/ns'), { recursive: true });
  mkdirSync(join(folder, 'self/ns'), { recursive: true });
  const { uid, gid } = userInfo();
  const files = {
    comm: 'vault\n',
    cmdline: 'vault\0server\0',
    cgroup: '0::/system.slice/vault.service\n',
    status: `Uid: ${String(uid)} ${String(uid)}\nGid: ${String(gid)} ${String(gid)}\n`,
  };
  for (const owner of ['1', 'self']) symlinkSync('user:[1]', join(folder, owner, 'ns/user'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, '1', name), text);
  symlinkSync(join(folder, 'vault'), join(folder, '1/exe'));
  writeProgram('nsenter', '[ "${10}" = --no-new-privs ] && shift 10 && exec "$@"');
  writeProgram('systemctl', 'echo /system.slice/vault.service');
  return () => rmSync(folder, { recursive: true });
});

function writeProgram(name: string, text: string): void {
  writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
}

/** Runs the test of a need for one item, and returns its exit code: 1 if the image lacks the item, and 2 if that is unknown. */
function testItem(name: string, item: string, user = userInfo().username): number | null {
  const { run = [] } = needs.find((need) => need.name === name)?.test ?? {};
  const [program = '', ...words] = [...(programs?.['image']?.run ?? []), ...run].map((word) =>
    String(word).replaceAll('/proc/', `${folder}/`).replace('{item}', item),
  );
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}`, MOULT_UNIT: 'vault', MOULT_UNIT_USER: user };
  return spawnSync(program, words, { env }).status;
}

function listItems(name: string, answer: object): readonly string[] {
  const items = needs.find((need) => need.name === name)?.items ?? [];
  return items.flatMap((source) => valuesAt({ answer, list: answer }, source));
}

test('a new image needs the sockets of the audit devices, except those of UDP', () => {
  const data = {
    'file/': { type: 'file', options: { file_path: '/var/log/audit.log' } },
    'syslog/': { type: 'syslog', options: null },
    'tcp/': { type: 'socket', options: { address: '127.0.0.1:9090' } },
    'udp/': { type: 'socket', options: { address: '127.0.0.1:514', socket_type: 'udp' } },
    'unix/': { type: 'socket', options: { address: '/run/audit.sock', socket_type: 'unix' } },
  };
  expect(listItems('audit socket', { data })).toEqual(['/dev/log', '127.0.0.1:9090', '/run/audit.sock']);
  expect(listItems('audit socket', { data: {} })).toEqual([]);
});

test('a new image needs the Enterprise edition if the active member runs it', () => {
  expect(listItems('edition', { version: '1.19.5+ent.hsm' })).toEqual(['Enterprise']);
  expect(listItems('edition', { version: '1.19.5' })).toEqual([]);
});

test.each([
  ['echo Vault v1.20.1+ent', 0],
  ['echo Vault v1.20.1', 1],
  ['exit 1', 2],
])('the test of the edition, for a program that runs "%s", exits with %i', (program, code) => {
  writeProgram('vault', program);
  expect(testItem('edition', 'Enterprise')).toBe(code);
});

test('an audit socket passes its test only while a program listens on it', async () => {
  const path = join(folder, 'audit.sock');
  const [local, tcp] = [createServer().listen(path), createServer().listen(0, '127.0.0.1')];
  await once(tcp, 'listening');
  const sockets = [path, `127.0.0.1:${String((tcp.address() as AddressInfo).port)}`];
  const testAll = () => sockets.map((socket) => testItem('audit socket', socket));
  const whileListening = testAll();
  await Promise.all([local, tcp].map((server) => server[Symbol.asyncDispose]()));
  expect([whileListening, testAll()]).toEqual([
    [0, 0],
    [1, 1],
  ]);
});

test('a process of another user, unit or user namespace is not the server', () => {
  writeProgram('vault', 'echo Vault v1.20.1+ent');
  const testEdition = (user?: string) => testItem('edition', 'Enterprise', user);
  expect([testEdition(), testEdition('nobody')]).toEqual([0, 2]);

  writeProgram('systemctl', 'echo /system.slice/other.service');
  expect(testEdition()).toBe(2);

  writeProgram('systemctl', 'echo /system.slice/vault.service');
  rmSync(join(folder, '1/ns/user'));
  symlinkSync('user:[2]', join(folder, '1/ns/user'));
  expect(testEdition()).toBe(2);
});
