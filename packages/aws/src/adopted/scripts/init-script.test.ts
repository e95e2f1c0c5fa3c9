// @module-tag programs
import { rmSync, utimesSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';
import { tryImage } from '../trial-checks.js';

vi.setConfig({ testTimeout: 60_000 });

/** A machine whose active unit was generated from an init script, and whose server is process 7. */
function withInitScript(): ScriptMachine {
  const machine = new ScriptMachine();
  const properties = { MainPID: '0', Type: 'forking', SourcePath: 'kv', WantedBy: 'multi-user.target' };
  for (const [name, value] of Object.entries(properties)) machine.write(`property/${name}`, value);
  for (const tool of ['sleep', 'ip']) machine.write(`tools/${tool}`, '#!/bin/sh\n', 0o755);
  machine.write('proc/7/cgroup', '0::/system.slice/kv.service\n');
  machine.write('proc/7/stat', `7 (java) S${' 1'.repeat(30)}\n`);
  machine.write('var/log/kv/kv.log', `myid is not a number\n${'\tat Main.run\n'.repeat(30)}`);
  return machine;
}

const killServer = (machine: ScriptMachine): void => rmSync(machine.path('proc/7'), { recursive: true });
const log = expect.stringMatching(/kv\.log: myid is not a number$/) as string;

test('an active unit without a process has crashed, and its log file says why', async () => {
  using machine = withInitScript();
  expect(await machine.observe()).not.toHaveProperty('crash');
  killServer(machine);
  expect(await machine.observe()).toMatchObject({ service: 'stopped', crash: { kind: 'failed', log } });
  utimesSync(machine.path('var/log/kv/kv.log'), 1, 1);
  expect(JSON.stringify(await machine.observe())).not.toContain('myid');
});

test('an active unit is restarted only if its process is gone, and fails if that dies again', async () => {
  using machine = withInitScript();
  expect(await machine.act('startService')).toMatchObject({ kind: 'done' });
  killServer(machine);
  expect(await machine.act('startService')).toMatchObject({ kind: 'refused', because: log });
  expect(machine.read('calls')).toBe('stop kv\nstart kv\n');
});

test.each([
  ['', 'nobody'],
  ['root', 'nobody'],
  ['daemon', 'daemon'],
])('with User=%s and a recorded user, the data goes to %s', async (declared, owner) => {
  using machine = withInitScript();
  const companions = [{ unit: 'store', data: machine.path('disk/store'), user: 'bin' }, { unit: 'watcher' }];
  machine.node = { ...machine.node, user: 'nobody', companions };
  machine.write('disk/store/db', '');
  machine.write('user/kv', declared);
  killServer(machine);
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toMatch(new RegExp(`^-R bin:.*/store\n-R ${owner}:.*/kv\n$`));
});

test('a trial accepts a server that stays up and has read its data, even with no file open', async () => {
  using machine = withInitScript();
  machine.write('run/.keep', '');
  const check = () => tryImage(machine.parts.sshPool, 'kv', machine.node);
  expect(await check()).toMatchObject({ kind: 'again', because: 'kv is starting' });
  expect(await check()).toMatchObject({
    kind: 'refused',
    because: expect.stringContaining('not with the data') as string,
  });
  utimesSync(machine.path('disk/kv/db'), new Date(), 1);
  expect(await check()).toMatchObject({ kind: 'done' });
  killServer(machine);
  expect(await check()).toMatchObject({ kind: 'refused', because: log });
});

test('a JVM that exits with 143 at its stop leaves a failed unit, which counts as stopped and starts again', async () => {
  using machine = new ScriptMachine();
  machine.write('on-stop/kv', 'echo failed >stopped-state');
  expect(await machine.act('stopService')).toMatchObject({ kind: 'done' });
  expect(machine.read('state/kv')).toBe('failed\n');
  machine.write('mounted', '');
  expect(await machine.act('startService')).toMatchObject({ kind: 'done' });
});
