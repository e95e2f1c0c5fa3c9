import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import { defaultSettings, nothingYet } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { RolloutRequest, Target } from './managed-cluster.js';
import { planRollout } from './plan-rollout.js';

async function planWith(bakeMs: number, { traits = {}, progress = {}, serviceVersion = '2' } = {}) {
  const scenario = new Scenario({ nodes: 3, seed: 1, running: '1' });
  scenario.world.time.pass(10_000);
  const rules = {
    ...simRules(),
    versionPath: () => ({ kind: 'allowed' as const }),
    traits: { ...simRules().traits, electionTimeoutMs: 20_000, ...traits },
  };
  const release = scenario.release('2', { serviceVersion, settings: { ...defaultSettings, bakeMs } });
  const target: Omit<Target, 'deployment'> = {
    observe: async () => ({ release, rules, observation: await scenario.observe() }),
    checkPlan: () => Promise.resolve(),
    advise: () => Promise.resolve({ sentences: [], next: undefined }),
  };
  return planRollout(
    target as Target,
    { intent: 'upgrade', last: { progress: { ...nothingYet, ...progress } } } as unknown as RolloutRequest,
  );
}

test('a plan has the version without its suffix, time for slow queries, and the undos that the last run has left', async () => {
  const undos = [{ name: 'allocation', saved: '"all"' }];
  const traits = { plainVersions: true, queryMs: 20_000 };
  expect(
    await planWith(40_000, { traits, progress: { undos }, serviceVersion: '3.9.3-abc, built on' }),
  ).toMatchObject({
    plan: {
      serviceVersion: '3.9.3',
      undosLeft: undos,
      settings: { freshMs: 60_000, callMs: 60_000, leaseMs: 120_000 },
    },
  });
  expect(await planWith(40_000, { serviceVersion: '1.2.3+ent' })).toMatchObject({
    plan: { serviceVersion: '1.2.3+ent', settings: { ...defaultSettings, bakeMs: 40_000 } },
  });
});

test('the default bake time covers two election timeouts, and a chosen one that does not is refused', async () => {
  expect(await planWith(defaultSettings.bakeMs)).toMatchObject({
    plan: { settings: { bakeMs: 40_000, canaryBakeMs: 40_000 } },
  });
  await expect(planWith(11_000)).rejects.toThrow(/shorter than two election timeouts/);
});
