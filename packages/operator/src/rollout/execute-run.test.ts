import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { neverInterrupted } from '../messages/interrupts.js';
import { executeRun } from './execute-run.js';
import type { Deployment, Runner } from './managed-cluster.js';
import { createTestFrontend } from '../testing/test-frontend.js';

test('a run that is resumed takes its lease for as long as its plan says', async () => {
  const scenario = new Scenario({ nodes: 3, seed: 1, settings: { leaseMs: 12_000, callMs: 6_000 } });
  const plan = await scenario.mustPlan('upgrade', '2');
  const { ports } = scenario.hands();
  const asked: number[] = [];
  const lease: typeof ports.lease = {
    ...ports.lease,
    acquire: (_holder, ms) => {
      asked.push(ms);
      return Promise.resolve({ kind: 'taken', by: 'another runner', until: 0 });
    },
  };
  const runner = {
    holder: 'this runner',
    interrupts: neverInterrupted(),
    say: () => undefined,
    frontend: createTestFrontend(),
  } as unknown as Runner;
  const execute: Deployment['execute'] = (_run, _plan, work) =>
    work({ ports: { ...ports, lease }, writer: undefined });
  await executeRun(runner, { execute }, { run: 'run-a', plan });
  expect(asked).toEqual([12_000]);
});

test.each([
  ['create', 'nothing', 1],
  ['upgrade', '1', 0],
] as const)('%s of a cluster that runs %s initializes it %i times', async (intent, running, times) => {
  const scenario = new Scenario({ nodes: 3, seed: 1, running });
  const plan = await scenario.mustPlan(intent, '2');
  const { ports } = scenario.hands();
  const runner = {
    holder: 'this runner',
    interrupts: neverInterrupted(),
    say: () => undefined,
    frontend: createTestFrontend(),
  } as unknown as Runner;
  let calls = 0;
  const initialize = () => Promise.resolve(void (calls += 1));
  const execute: Deployment['execute'] = (_run, _plan, work) =>
    work({ ports, writer: undefined, initialize });
  const end = await executeRun(runner, { execute }, { run: 'run-a', plan, journal: ports.journal });
  expect([end.kind, calls]).toEqual(['finished', times]);
});
