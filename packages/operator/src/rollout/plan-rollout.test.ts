import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import { defaultSettings, nothingYet } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import type { RolloutRequest, Target } from './managed-cluster.js';
import { planRollout } from './plan-rollout.js';

async function planWith(bakeMs: number) {
  const scenario = new Scenario({ nodes: 3, seed: 1, running: '1' });
  scenario.world.time.pass(10_000);
  const rules = { ...simRules(), traits: { ...simRules().traits, electionTimeoutMs: 20_000 } };
  const release = scenario.release('2', { settings: { ...defaultSettings, bakeMs } });
  const target: Omit<Target, 'deployment'> = {
    observe: async () => ({ release, rules, observation: await scenario.observe() }),
    checkPlan: () => Promise.resolve(),
    advise: () => Promise.resolve({ sentences: [], next: undefined }),
  };
  return planRollout(
    target as Target,
    { intent: 'upgrade', last: { progress: nothingYet } } as unknown as RolloutRequest,
  );
}

test('the default bake time covers two election timeouts, and a chosen one that does not is refused', async () => {
  expect(await planWith(defaultSettings.bakeMs)).toMatchObject({
    plan: { settings: { bakeMs: 40_000, canaryBakeMs: 40_000 } },
  });
  await expect(planWith(11_000)).rejects.toThrow(/shorter than two election timeouts/);
});
