// @module-tag programs
import { readdirSync, rmSync, symlinkSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';
import { moveDataScript } from './move-data.js';

vi.setConfig({ testTimeout: 60_000 });

/** Reports user 1000 as the owner of everything in `etc/kv` and `disk`, and root as the owner of all else. */
const stat = `#!/bin/sh
for last; do :; done
case "$*" in
'-L -c %u --'*) path=$(realpath "$last") ;;
'-c %u'*) path=$(realpath -s "$last") ;;
*) PATH=\${PATH#*:} exec stat "$@" ;;
esac
case $path/ in */etc/kv/* | */disk/*) owner=1000 ;; *) owner=0 ;; esac
case $2 in *%A) echo "$owner drwxr-xr-x" ;; *) echo "$owner" ;; esac
`;

const refusal = { kind: 'refused', because: expect.stringContaining('does not belong to root') as string };

/** A fake instance that carries one path, on which the service's user owns `etc/kv`. */
function createMachine(carried: string): ScriptMachine {
  const machine = new ScriptMachine();
  machine.node = { ...machine.node, files: [machine.path(carried)] };
  machine.write('tools/stat', stat, 0o755);
  machine.write('etc/kv/tls/key', 'of the service');
  machine.write('etc/private/key', 'of root');
  return machine;
}

function plantLink(machine: ScriptMachine, name: string, target: string): void {
  rmSync(machine.path(name), { recursive: true, force: true });
  symlinkSync(machine.path(target), machine.path(name));
}

test.each([
  ['etc/kv', 'etc/kv/tls/key', 'etc/private/key'],
  ['etc/kv/tls', 'etc/kv/tls', 'etc/private'],
  ['etc/kv/tls/key', 'etc/kv/tls', 'etc/private'],
])(
  "carrying %s, the service's link %s to %s is refused before the member stops",
  async (carried, name, target) => {
    using machine = createMachine(carried);
    plantLink(machine, name, target);
    expect(await machine.act('stopService')).toMatchObject(refusal);
    expect([machine.read('calls'), machine.read('disk/.moult-files')]).toEqual([null, null]);
  },
);

test("a link that appears during the stop is refused, and root's file is not saved", async () => {
  using machine = createMachine('etc/kv');
  machine.write('on-stop/kv', 'ln -s ../private/key etc/kv/planted');
  expect(await machine.act('stopService')).toMatchObject(refusal);
  expect(machine.read('disk/.moult-files')).toBeNull();
});

test("files are not restored through the service's link on the new root volume", async () => {
  using machine = createMachine('etc/kv/tls/key');
  await machine.act('stopService');
  machine.replaceRoot('vol-new');
  machine.write('etc/kv/other', '');
  machine.write('etc/private/key', 'of root');
  plantLink(machine, 'etc/kv/tls', 'etc/private');
  expect(await machine.act('mount')).toMatchObject(refusal);
  expect(machine.read('etc/private/key')).toBe('of root');
});

test.each([
  ["root's link", 'etc/current', 'etc/private', 'of root'],
  ["the service's link to its own folder", 'etc/kv/current', 'etc/kv/tls', 'of the service'],
])('files are saved and restored through %s', async (_, name, target, text) => {
  using machine = createMachine(`${name}/key`);
  plantLink(machine, name, target);
  await machine.act('stopService');
  machine.replaceRoot('vol-new');
  machine.write(`${target}/key`, 'of the image');
  plantLink(machine, name, target);
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read(`${target}/key`)).toBe(text);
});

test("data is not moved if the service has linked the folder for the old copy to one of root's", async () => {
  using machine = createMachine('etc/kv');
  plantLink(machine, 'disk/kv.before-move', 'etc/private');
  machine.write('run/moult-move-data', '');
  machine.write('tools/systemd-run', '#!/bin/sh\n', 0o755);
  const session = await machine.parts.sshPool.open('i-1', 1_000);
  const command = `sh -s -- kv ${machine.path('disk/kv')} vol-2`;
  const { stdout } = await session.exec(command, { input: moveDataScript, deadlineMs: 1_000 });
  expect(JSON.parse(stdout)).toMatchObject(refusal);
  expect(readdirSync(machine.path('etc/private'))).toEqual(['key']);
});

/** A fake instance with a stopped companion, whose data `key` belongs to another user and is reached through this link. */
function createLinkedData(name: string, target: string): ScriptMachine {
  const machine = createMachine('etc/kv');
  machine.node = { ...machine.node, companions: [{ unit: 'store', data: machine.path(`${name}/key`) }] };
  machine.write('user/store', 'nobody');
  machine.write('tools/chown', `#!/bin/sh\nrealpath "$3" >>${machine.path('chowns')}\n`, 0o755);
  plantLink(machine, name, target);
  return machine;
}

test.each(['mount', 'startService'] as const)(
  "%s does not give root's files to the service through its link",
  async (effect) => {
    using machine = createLinkedData('disk/store', 'etc/private');
    expect(await machine.act(effect)).toMatchObject(refusal);
    expect(machine.read('chowns')).toBeNull();
  },
);

test.each([
  ["root's link", 'etc/current', 'etc/private'],
  ["the service's link to its own folder", 'disk/store', 'etc/kv/tls'],
])('data is given to the service through %s', async (_, name, target) => {
  using machine = createLinkedData(name, target);
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toBe(`${machine.path(target)}/key\n`);
});
