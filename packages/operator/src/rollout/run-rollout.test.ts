import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { neverInterrupted } from '../program/interrupts.js';
import { executeRun } from './run-rollout.js';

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
  const runner = { holder: 'this runner', interrupts: neverInterrupted(), say: () => undefined };
  const writer = () => Promise.reject(new Error('nothing is written'));
  await executeRun(runner, { ...ports, lease }, { begins: null, plan, writes: 'left', nodes: [], writer });
  expect(asked).toEqual([12_000]);
});
