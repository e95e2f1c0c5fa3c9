// @module-tag programs
import { chownSync } from 'node:fs';
import { expect, test } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';

/** A stopped server whose user has another id in the new image, with a transaction log beside its data directory. */
function createMachine(): ScriptMachine {
  const machine = new ScriptMachine();
  machine.write('state/kv', 'inactive');
  machine.write('user/kv', 'daemon');
  machine.write('disk/log/txn', '');
  if (process.getuid?.() === 0)
    for (const name of ['disk/kv', 'disk/kv/db', 'disk/log/txn']) chownSync(machine.path(name), 4321, 4321);
  return machine;
}

/** Moves the instance's clock, and with it the time of its boot, past the creation of all files. */
function bootLater(machine: ScriptMachine): void {
  machine.write('tools/date', '#!/bin/sh\necho 4000000000\n', 0o755);
}

test("files beside the data directory go to the server's new user id too", async () => {
  using machine = createMachine();
  bootLater(machine);
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toMatch(/^-h daemon:\w+ .*\.\/txn$/m);
  expect(machine.read('chowns')).not.toContain('./db');
});

test('a file that has changed since the boot keeps its owner', async () => {
  using machine = createMachine();
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toMatch(/^-R daemon:\w+ \.\/kv\n$/);
});

test('files of the root volume keep their owner', async () => {
  using machine = createMachine();
  bootLater(machine);
  machine.node = { ...machine.node, data: machine.path('disk') };
  if (process.getuid?.() === 0)
    for (const name of ['disk', 'etc/fstab']) chownSync(machine.path(name), 4321, 4321);
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toMatch(/^-R daemon:\w+ \.\/disk\n$/);
});
