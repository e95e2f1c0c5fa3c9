// @module-tag programs
import { readlinkSync, rmSync, renameSync, statSync, symlinkSync } from 'node:fs';
import { userInfo } from 'node:os';
import { expect, test, vi } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';
import { listOverwrittenFiles, packNodeFiles } from '../trial-checks.js';

vi.setConfig({ testTimeout: 60_000 });

const archive = 'disk/.moult-files';
const done = { kind: 'done' };

/** A fake instance with the file `etc/kv/kv.conf`, configured to carry these paths over to its next root volume. */
function carrying(...paths: readonly string[]): ScriptMachine {
  const machine = new ScriptMachine();
  machine.node = { ...machine.node, files: paths.map((path) => machine.path(path)) };
  machine.write('etc/kv/kv.conf', 'node');
  return machine;
}

async function stopAndReplace(machine: ScriptMachine, root = 'vol-new'): Promise<void> {
  expect(await machine.act('stopService')).toMatchObject(done);
  machine.replaceRoot(root);
}

test('files arrive as they were after the stop, and the data is not in place until then', async () => {
  using machine = carrying('etc/kv/kv.conf', "etc/kv/node's tls/a:b.key", 'etc/kv/gone.pem');
  machine.write("etc/kv/node's tls/a:b.key", '\0key\n\n', 0o640);
  machine.write('on-stop/kv', 'printf rewritten >etc/kv/kv.conf');
  await stopAndReplace(machine);
  rmSync(machine.path('on-stop/kv'));
  expect(statSync(machine.path(archive)).mode & 0o777).toBe(0o600);
  machine.write('etc/kv/kv.conf', 'image');
  expect(await machine.observe()).toMatchObject({ dataOn: 'vol-1, with files that are not restored yet' });
  expect(await machine.act('mount')).toMatchObject(done);
  expect([machine.read('etc/kv/kv.conf'), machine.read("etc/kv/node's tls/a:b.key")]).toEqual([
    'rewritten',
    '\0key\n\n',
  ]);
  expect(statSync(machine.path("etc/kv/node's tls/a:b.key")).mode & 0o777).toBe(0o640);
  expect(machine.read('chowns')).toMatch(new RegExp(`^${userInfo().username}:\\S+ .*/kv.conf$`, 'm'));
  expect(machine.read(archive)).toBeNull();
  expect(await machine.observe()).toMatchObject({ dataOn: 'vol-1' });
});

test('programs and units in a carried directory stay behind, and an executable key does not', async () => {
  using machine = carrying('etc/kv');
  const files = { 'kv.key': 'key', run: '#!/bin/sh', server: '\x7fELF', 'kv.service': '[Unit]' };
  for (const [name, text] of Object.entries(files)) machine.write(`etc/kv/${name}`, text, 0o700);
  await stopAndReplace(machine);
  await machine.act('mount');
  expect(Object.keys(files).filter((name) => machine.read(`etc/kv/${name}`) !== null)).toEqual(['kv.key']);
});

test('a link stays a link unless its target stays behind', async () => {
  using machine = carrying('etc/kv');
  machine.write('etc/issued/2.pem', 'certificate');
  const links = { inner: 'kv.conf', data: machine.path('disk/kv/db'), outer: '../issued/2.pem' };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, machine.path(`etc/kv/${name}`));
  await stopAndReplace(machine);
  await machine.act('mount');
  expect(['inner', 'data'].map((name) => readlinkSync(machine.path(`etc/kv/${name}`)))).toEqual([
    links.inner,
    links.data,
  ]);
  expect(machine.read('etc/kv/outer')).toBe('certificate');
});

test('the old root waits for the files too, because a rollback boots it again', async () => {
  using machine = carrying('etc/kv');
  const dropIn = 'etc/systemd/system/kv.service.d/moult-data-volume.conf';
  machine.write(dropIn, '[Unit]\n');
  machine.write('etc/fstab', `LABEL=kv ${machine.path('disk')} ext4`);
  await machine.act('stopService');
  expect(machine.read(dropIn)).toContain(`ConditionPathExists=!${machine.path(archive)}\n`);
});

// Safety rule: a root volume that never received the node's saved files must not overwrite their archive, or the image's defaults would
// permanently replace them.
test('a root that never got the files does not replace their archive', async () => {
  using machine = carrying('etc/kv');
  await stopAndReplace(machine);
  machine.write('etc/kv/kv.conf', 'image');
  await stopAndReplace(machine, 'vol-third');
  await machine.act('mount');
  expect(machine.read('etc/kv/kv.conf')).toBe('node');
});

test('a service that started early is stopped before its files are restored', async () => {
  using machine = carrying('etc/kv');
  await stopAndReplace(machine);
  machine.write('state/kv', 'active');
  machine.write('on-stop/kv', 'mkdir -p etc/kv; printf image >etc/kv/kv.conf');
  await machine.act('mount');
  expect([machine.read('calls'), machine.read('etc/kv/kv.conf')]).toEqual(['stop kv\n', 'node']);
});

test('a node that stays on its root keeps the corrections that were made since the stop', async () => {
  using machine = carrying('etc/kv');
  await machine.act('stopService');
  machine.write('etc/kv/kv.conf', 'corrected');
  machine.write('mounted', '');
  await machine.act('mount');
  expect([machine.read('etc/kv/kv.conf'), machine.read(archive)]).toEqual(['corrected', null]);
});

test('a failed restore keeps the archive, and its message has no content', async () => {
  using machine = carrying('etc/kv/kv.conf');
  await stopAndReplace(machine);
  machine.write('etc/kv/kv.conf/in-the-way', '');
  const outcome = await machine.act('mount');
  expect(outcome).toMatchObject({ kind: 'refused' });
  expect(JSON.stringify(outcome)).not.toContain(btoa('node'));
  expect(machine.read(archive)).toContain(btoa('node'));
});

test('an archive that Moult did not write is refused at the stop, and on a root that had the files', async () => {
  using machine = carrying('etc/kv');
  await machine.act('stopService');
  renameSync(machine.path(archive), machine.path('disk/other'));
  symlinkSync('other', machine.path(archive));
  machine.write('mounted', '');
  machine.root = 'vol-from-snapshot';
  for (const effect of ['stopService', 'mount'] as const)
    expect(await machine.act(effect)).toMatchObject({ kind: 'refused' });
});

test('files that have outgrown the limit are refused before the member stops', async () => {
  using machine = carrying('etc/kv');
  machine.write('etc/kv/large', 'x'.repeat(2 * 2 ** 20));
  expect(await machine.act('stopService')).toMatchObject({ kind: 'refused' });
  expect(machine.read('calls')).toBeNull();
});

test('a trial reads the files of a running node without changing it, and names those that exist', async () => {
  using machine = carrying('etc/kv', 'etc/missing.pem');
  expect(await packNodeFiles(machine.parts.sshPool, machine.node)).toContain(btoa('node'));
  expect(await listOverwrittenFiles(machine.parts.sshPool, machine.node)).toEqual([
    machine.path('etc/kv/kv.conf'),
  ]);
  expect([machine.read(archive), machine.read('calls')]).toEqual([null, null]);
});
