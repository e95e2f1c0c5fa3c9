import { expect, test } from 'vitest';
import { Scenario, simRules } from '../simulator/index.js';

test('a check that a description omits is named only in a plan that takes members down', async () => {
  const base = simRules();
  const rules = {
    ...base,
    traits: { ...base.traits, descriptionDigest: 'a', unproved: ['sentinel' as const] },
  };
  const scenario = new Scenario({ seed: 1, nodes: 3, rules });
  const warning = expect.stringContaining(
    'cannot verify that a restarted member has the latest writes',
  ) as unknown;
  expect((await scenario.mustPlan('upgrade', '2')).cautions).toContainEqual(warning);
  expect(await scenario.plan('upgrade', scenario.release('1'))).toMatchObject({
    kind: 'nothing-to-do',
    cautions: [],
  });
  const creation = await new Scenario({ seed: 1, nodes: 3, rules, running: 'nothing' }).mustPlan(
    'create',
    '1',
  );
  expect(creation.cautions).not.toContainEqual(warning);
});
