import * as aws from '@moult/aws/internal';
import { breakNode } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import type { GateEvent } from '../../rollout/checks/gate.js';
import * as hooks from '../../rollout/checks/hook.js';
import type { CheckOptions } from '../../account/settings/define-cluster.js';
import { readSettingsChange, recordSettingsEvent } from '../../state/settings-record.js';
import { recordsOf } from '../../provisioned/session/cluster-session.js';
import { journalCommand, type LaterEvent } from '../journal/index.js';
import { runCommand } from '../../testing/run-commands.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { createUpgradedCluster, runUntil } from '../../testing/unfinished-operations.js';

/** The simulation runs on a Tuesday, from about 22:15. */
const windowOf = (start: string, end: string): CheckOptions => ({
  maintenance: { timeZone: 'UTC', windows: [{ start, end }] },
});
const closed = windowOf('02:00', '03:00');
const restarts = ['restart kv-1', 'restart kv-2', 'restart kv-3'];

function createOperator(checks: CheckOptions, operator = new SimulatedOperator()): SimulatedOperator {
  operator.checks = checks;
  operator.edit({ clusterSettings: { limit: 2 } });
  return operator;
}

function fakeAlarm(isFiring: () => boolean): CheckOptions {
  vi.spyOn(aws, 'alarmReader').mockReturnValue(() =>
    Promise.resolve([{ name: 'errors', state: isFiring() ? 'firing' : 'ok', reason: 'high' }] as never),
  );
  return { alarms: { names: ['errors'], watchSeconds: 30 } };
}

function fakeHook(onEvent: (event: GateEvent) => 'continue' | 'pause'): CheckOptions {
  const { hookCheck } = hooks;
  vi.spyOn(hooks, 'hookCheck').mockImplementation((...given) => ({
    ...hookCheck(...given),
    start: (event) => {
      const result = { kind: onEvent(event), says: 'ran' };
      return { result: () => result, cancel: () => undefined };
    },
  }));
  return {
    hooks: [
      {
        name: 'own',
        on: ['run-start', 'before-node', 'after-node', 'run-halt', 'run-end'],
        command: ['own'],
      },
    ],
  };
}

test('a closed window pauses the change before anything is stored, and resume finishes it', async () => {
  const operator = createOperator(closed);
  expect(await operator.run('apply')).toMatchObject({
    exitCode: 3,
    reasons: ['paused', 'paused-by-check'],
    next: 'resume',
  });
  expect((await operator.run('resume')).reasons).toEqual(['paused', 'paused-by-check']);
  expect(await operator.run('status')).toMatchObject({
    next: 'resume',
    status: { unfinished: [{ kind: 'settings' }] },
  });
  expect(operator.service.steps).toEqual([]);
  operator.checks = windowOf('22:00', '23:59');
  expect(await operator.run('resume')).toMatchObject({
    exitCode: 0,
    said: expect.stringMatching(/done: .*$/) as string,
  });
  expect(operator.service.steps).toEqual(['store', ...restarts]);
});

test('the plan of a change that waits for its window says so, and never that there is nothing to do', async () => {
  const operator = createOperator(closed);
  const waits = /This change waits for a maintenance window: .* opens Wed 02:00 UTC.*abort ends it/;
  expect((await operator.run('plan')).said).toMatch(waits);
  const { said } = await operator.run('apply');
  expect(said).toMatch(waits);
  expect(said).not.toContain('nothing to do');
  operator.checks = windowOf('22:00', '23:59');
  expect((await operator.run('plan')).said).not.toContain('waits for a maintenance window');
});

test('the plan of an upgrade that waits for its window says so once', async () => {
  const operator = createOperator(closed);
  operator.edit({ version: '2' });
  expect((await operator.run('plan')).said.match(/waits for a maintenance window/g)).toHaveLength(1);
});

test('the plan that a run prints says that it waits for its window', async () => {
  const operator = new SimulatedOperator();
  operator.checks = closed;
  expect((await operator.run('renew-certificates')).said).toContain('waits for a maintenance window');
});

test('a resume in a closed window does not advise itself, and an abort says that nothing was stored', async () => {
  const operator = createOperator(closed);
  await operator.run('apply');
  expect(await operator.run('resume')).toMatchObject({ exitCode: 3, next: null });
  expect((await operator.run('abort')).said).toContain('no cluster setting was stored');
});

test('a change that has stored nothing allows a switchover', async () => {
  const operator = createOperator(closed);
  await operator.run('apply');
  expect((await operator.run('switchover')).exitCode).toBe(0);
  const { unfinished } = (await operator.run('status')).status ?? {};
  expect(unfinished).toMatchObject([{ kind: 'settings' }]);
  expect(unfinished?.[0]).not.toHaveProperty('isStopped');
});

test('a switchover is refused under the lease if the change has stored its values during the prompt', async () => {
  const operator = createOperator(closed);
  await operator.run('apply');
  operator.onPrompt = () => {
    operator.checks = windowOf('22:00', '23:59');
    return runUntil(operator, 'resume', 'restart kv-1');
  };
  const { exitCode, reasons, said } = await operator.run('switchover');
  expect([exitCode, reasons, operator.onPrompt]).toEqual([4, ['under-way'], undefined]);
  expect(said).toContain('or end it with abort');
});

test('an alarm that fires after a restart keeps the next member running', async () => {
  const operator = new SimulatedOperator();
  createOperator(
    fakeAlarm(() => operator.service.steps.length > 1),
    operator,
  );
  expect((await operator.run('apply')).reasons).toEqual(['paused', 'paused-by-check']);
  expect(operator.service.steps).toEqual(['store', 'restart kv-1']);
});

test.each([
  ['every-node', [2, 3, 4]],
  ['canary', [2, 4, 4]],
] as const)(
  'with the approval %s, each resume approves one restart, and apply none',
  async (approval, counts) => {
    const operator = createOperator({ approval });
    const done = [];
    for (const line of ['apply', 'resume', 'resume']) {
      await operator.run(line);
      await operator.run('apply');
      done.push(operator.service.steps.length);
    }
    expect(done).toEqual(counts);
  },
);

test('hooks run around every restart, and the journal shows them', async () => {
  const operator = new SimulatedOperator();
  await operator.run('replace kv-1');
  const { steps } = operator.service;
  createOperator(
    fakeHook(({ at, node = '' }) => (steps.push(`${at} ${node}`.trim()) > 0 ? 'continue' : 'pause')),
    operator,
  );
  expect((await operator.run('apply')).exitCode).toBe(0);
  expect(steps).toEqual([
    'run-start',
    'store',
    ...['kv-1', 'kv-2', 'kv-3'].flatMap((node) => [
      `before-node ${node}`,
      `restart ${node}`,
      `after-node ${node}`,
    ]),
    'run-end',
  ]);
  const events: LaterEvent[] = [];
  await runCommand(journalCommand, operator.account.session, { onLaterEvent: (one) => events.push(one) });
  expect(events).toContainEqual(
    expect.objectContaining({ kind: 'step', subject: 'kv-2 settings', says: 'restarting kv-2' }),
  );
  expect(events.at(-1)).toMatchObject({ kind: 'finished', subject: 'cluster settings', says: 'done' });
});

test('the window is checked again after a hook that has outlasted it', async () => {
  const operator = new SimulatedOperator();
  const slow = fakeHook(({ at }) => {
    if (at === 'before-node') operator.scenario.world.time.pass(2 * 3_600_000);
    return 'continue';
  });
  createOperator({ ...slow, ...windowOf('22:00', '23:59') }, operator);
  expect((await operator.run('apply')).reasons).toContain('paused-by-check');
  expect(operator.service.steps).toEqual(['store']);
});

test('no member restarts if another has failed during the checks', async () => {
  const operator = new SimulatedOperator();
  const breaking = fakeHook(({ at }) => {
    if (at === 'before-node') breakNode(operator.scenario, 'kv-2', 'service-stopped');
    return 'continue';
  });
  const options = vi.spyOn(Date, 'now').mockImplementation(() => operator.scenario.world.time.now);
  vi.spyOn(performance, 'now').mockImplementation(() => operator.scenario.world.time.now);
  expect((await createOperator(breaking, operator).run('apply')).reasons).toEqual(['member-unhealthy']);
  options.mockRestore();
  expect(operator.service.steps).toEqual(['store']);
});

test('a killed change repeats the checks of the restart that it had begun', async () => {
  const operator = createOperator({});
  await runUntil(operator, 'apply', 'restart kv-2');
  operator.checks = { approval: 'every-node' };
  expect((await operator.run('apply')).reasons).toEqual(['paused', 'approval-required']);
  expect(operator.service.steps).toEqual(['store', 'restart kv-1']);
});

test.each([
  ['paused', ['paused'], 1],
  ['aborted', ['aborted'], 0],
] as const)('a running change that is %s restarts no further member', async (kind, reasons, unfinished) => {
  const operator = createOperator({});
  const records = recordsOf(operator.account.session);
  const end = await runUntil(
    operator,
    'apply',
    'restart kv-1',
    () => void recordSettingsEvent(records, { kind, says: 'lunch', by: 'ada', at: '' }),
  );
  expect([end.reasons, operator.service.steps]).toEqual([reasons, ['store', 'restart kv-1']]);
  expect(Math.sign((await readSettingsChange(records)).length)).toBe(unfinished);
});

test('a change that waits for its window leaves a way to repair, and the repair restarts no other member', async () => {
  const operator = createOperator(closed);
  await operator.run('apply');
  breakNode(operator.scenario, 'kv-2', 'terminated');
  expect((await operator.run('status')).next).toBe('replace kv-2');
  await runUntil(operator, 'replace kv-2', 'attach-volume');
  expect((await operator.run('resume')).exitCode).toBe(0);
  expect(operator.service.steps).toEqual([]);
});

test('the restarts of a rollback are exempt', async () => {
  const operator = createOperator({});
  await operator.run('apply');
  operator.edit({ version: '2', clusterSettings: { limit: 3 } });
  await operator.run('apply');
  operator.checks = { ...closed, ...fakeAlarm(() => true), approval: 'every-node' };
  expect((await operator.run('rollback')).exitCode).toBe(0);
  expect([...operator.service.limits.values()]).toEqual([2, 2, 2]);
});

test('the restarts of a restore are exempt, and end a paused change', async () => {
  const operator = createOperator(closed, await createUpgradedCluster());
  await operator.run('apply');
  expect((await operator.run('restore')).exitCode).toBe(0);
  expect(operator.service.steps).toEqual(['load', 'store', ...restarts]);
});

test('a failed restart halts the change, and no advice repeats it', async () => {
  const operator = createOperator({});
  operator.onStep = (step) => {
    if (step.startsWith('restart')) throw new Error('kv-1 did not restart.');
  };
  expect((await operator.run('apply')).exitCode).toBe(3);
  expect(await operator.run('status')).toMatchObject({
    next: 'abort',
    said: expect.stringContaining('halted: kv-1 did not restart') as string,
    status: { unfinished: [{ isStopped: true }] },
  });
  operator.onStep = () => undefined;
  operator.edit({ clusterSettings: { limit: 3 } });
  expect((await operator.run('apply')).exitCode).toBe(0);
  expect([...operator.service.limits.values()]).toEqual([3, 3, 3]);
});

test.each(['rollback', 'apply'])('%s warns of a setting that it drops half-way', async (command) => {
  const operator = new SimulatedOperator();
  const before = operator.definition;
  await createOperator({ approval: 'every-node' }, operator).run('apply');
  operator.definition = before;
  const { exitCode, said } = await operator.run(command);
  expect([exitCode, operator.service.steps]).toEqual([0, ['store', 'restart kv-1']]);
  expect(said).toMatch(/no longer names limit.*previous value/);
  expect(said).not.toContain('every member has the cluster settings');
  expect((await operator.run('status')).status?.unfinished).toEqual([]);
});

test('an abort reaches a change that waits for a member', async () => {
  const operator = createOperator({});
  const records = recordsOf(operator.account.session);
  const end = await runUntil(operator, 'apply', 'restart kv-1', () => {
    breakNode(operator.scenario, 'kv-2', 'service-stopped');
    void recordSettingsEvent(records, { kind: 'aborted', says: 'kv-2 is down', by: 'ada', at: '' });
  });
  expect(end.reasons).toEqual(['aborted']);
});
