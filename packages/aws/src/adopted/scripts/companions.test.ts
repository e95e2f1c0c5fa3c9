// @module-tag programs
import { rmSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { ScriptMachine } from '../../testing/script-machine.js';

vi.setConfig({ testTimeout: 60_000 });

function withCompanions(): ScriptMachine {
  const machine = new ScriptMachine();
  const companions = [{ unit: 'watcher' }, { unit: 'store', data: machine.path('disk/store') }];
  machine.node = { ...machine.node, companions };
  for (const { unit } of companions) machine.write(`state/${unit}`, 'active');
  machine.write('disk/store/db', '');
  return machine;
}

test('companions stop after the member and before the unmount, and start before the member', async () => {
  using machine = withCompanions();
  expect(await machine.act('stopService')).toMatchObject({ kind: 'done' });
  expect(machine.read('calls')).toBe('stop kv\nstop watcher\nstop store\numount\n');
  machine.replaceRoot('vol-new');
  expect(await machine.act('startService')).toMatchObject({ kind: 'done' });
  expect(machine.read('calls')).toBe('start watcher\nstart store\nstart kv\n');
});

test('a companion gets the dependency on the mount, and its data is given to its user', async () => {
  using machine = withCompanions();
  machine.write('user/store', 'nobody');
  machine.write('user/watcher', 'nobody');
  machine.write('state/store', 'inactive');
  expect(await machine.observe()).toMatchObject({ dataOn: 'vol-1, owned by another user' });
  expect(await machine.act('mount')).toMatchObject({ kind: 'done' });
  expect(machine.read('chowns')).toMatch(/^-R nobody:\w+ \.\/store\n$/);
  expect(machine.read('etc/systemd/system/store.service.d/moult-data-volume.conf')).toContain(
    'RequiresMountsFor',
  );
});

// Safety rule: if the upgrade continued while a companion service (such as Sentinel) is down, stopping the next node would take a second
// one down.
test('a member that runs without its companion is not reported as back', async () => {
  using machine = withCompanions();
  expect(await machine.observe()).not.toHaveProperty('crash');
  machine.write('state/watcher', 'inactive');
  expect(await machine.observe()).toMatchObject({
    crash: { kind: 'restarting', log: 'watcher is not running' },
  });
  machine.write('state/watcher', 'failed');
  expect(await machine.observe()).toMatchObject({ crash: { kind: 'failed' } });
});

// Safety rule: a companion service with its own database votes in a quorum, so it must not start without its data either.
test('a companion that started without its data is reported, and never mounted over', async () => {
  using machine = withCompanions();
  for (const file of ['mounted', 'disk/kv/db']) rmSync(machine.path(file));
  expect(await machine.observe()).toMatchObject({
    emptyStart: expect.stringMatching(/^store started/) as string,
  });
  expect(await machine.act('mount')).toMatchObject({ kind: 'again' });
  expect(machine.read('mounted')).toBeNull();
});
