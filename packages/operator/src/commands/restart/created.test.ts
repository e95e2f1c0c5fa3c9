// @module-tag programs
import { breakNode } from '@moult/rolling-upgrade/simulator';
import { CommandFailed } from '@moult/service';
import { expect, test, vi } from 'vitest';
import * as verification from '../../rollout/verify-converged.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { createUpgradedCluster, readVersions, runUntil } from '../../testing/unfinished-operations.js';
import { createClusterCommands } from '../cluster.js';

const done = { exitCode: 0 };

function count({ scenario: { world } }: SimulatedOperator, what: 'reboots' | 'starts') {
  return [...world.cloud.machines.values()]
    .filter(({ state }) => state === 'running')
    .map(({ id }) => world.restarts.historyOf(id)[what]);
}

test('a restart ignores an edited definition, and launches nothing', async () => {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  expect(await operator.run('restart')).toMatchObject(done);
  expect(operator.prompts).toEqual(['Restart kv-1, kv-2, kv-3?']);
  expect([count(operator, 'starts'), count(operator, 'reboots')]).toEqual([
    [1, 1, 1],
    [0, 0, 0],
  ]);
  expect(await readVersions(operator)).toEqual(['1', '1', '1']);
  expect(operator.scenario.world.effects.has('launch')).toBe(false);
});

test('an upgrade can still be rolled back after a restart', async () => {
  const operator = await createUpgradedCluster();
  expect(await operator.run('restart --reboot')).toMatchObject(done);
  expect(await operator.run('rollback')).toMatchObject(done);
  expect(await readVersions(operator)).toEqual(['1', '1', '1']);
});

test('an interrupted reboot is resumed only by the same command, and repeats nothing', async () => {
  const operator = new SimulatedOperator();
  await runUntil(operator, 'restart --reboot', 'reboot');
  for (const other of ['restart', 'restart kv-1 --reboot', 'apply'])
    expect(await operator.run(other), other).toMatchObject({ exitCode: 4, reasons: ['under-way'] });
  expect(await operator.run('restart --reboot')).toMatchObject(done);
  expect(count(operator, 'reboots')).toEqual([1, 1, 1]);
});

test('if a command dies after its last node, the same command only finishes it, once', async () => {
  const operator = new SimulatedOperator();
  vi.spyOn(verification, 'verifyRestarted').mockRejectedValueOnce(
    CommandFailed.of('interrupted', 130, 'Killed.'),
  );
  expect(await operator.run('restart --reboot')).toMatchObject({ exitCode: 130 });
  expect((await operator.run('restart --reboot')).said).toContain('done: rebooted and healthy');
  expect(count(operator, 'reboots')).toEqual([1, 1, 1]);
  expect(await operator.run('restart --reboot')).toMatchObject(done);
  expect(count(operator, 'reboots')).toEqual([2, 2, 2]);
});

test('a restart waits for approval after its canary', async () => {
  const operator = new SimulatedOperator();
  operator.checks = { approval: 'canary' };
  expect((await operator.run('restart')).reasons).toContain('approval-required');
  expect(count(operator, 'starts')).toEqual([1, 0, 0]);
  expect(await operator.run('resume')).toMatchObject(done);
  expect(count(operator, 'starts')).toEqual([1, 1, 1]);
});

test('a hook delays the restart of a healthy member, but not that of an unhealthy one', async () => {
  const operator = new SimulatedOperator();
  operator.checks = { hooks: [{ name: 'veto', on: ['run-start', 'before-node'], command: ['false'] }] };
  breakNode(operator.scenario, 'kv-2', 'service-stopped');
  expect(await operator.run('restart kv-2')).toMatchObject(done);
  expect((await operator.run('restart kv-2')).reasons).toContain('paused-by-check');
  expect(count(operator, 'starts')).toEqual([0, 1, 0]);
});

test.each([
  [{ run: 'true', serviceVersion: '1' }, 'not-supported'],
  [{ run: 'true' }, 'service-version-required'],
  [{ run: ' \n', serviceVersion: '1' }, 'invalid-input'],
  [{ run: 'x'.repeat(2 ** 20 + 1), serviceVersion: '1' }, 'invalid-input'],
])('a script is refused: %#', async (options, reason) => {
  const operator = new SimulatedOperator();
  await expect(createClusterCommands(operator.createCaller()).restart([], options)).rejects.toMatchObject({
    reasons: [reason],
  });
});
