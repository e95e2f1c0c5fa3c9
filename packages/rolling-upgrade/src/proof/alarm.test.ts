import { expect, test } from 'vitest';
import { Scenario } from '../simulator/scenario.js';

test('a run halts and names an alarm that is raised while it waits for a member', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const { effects } = scenario.world;
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const observe = driver.look.bind(driver);
  driver.look = async (nodes) => {
    const seen = await observe(nodes);
    if (!effects.has('start-service')) return seen;
    const members = seen.members.map((one) => ({ ...one, answer: { ...one.answer, healthy: false } }));
    return {
      ...seen,
      members,
      unsafe: [{ node: 'kv-1', setting: 'alarm', value: 'NOSPACE', because: 'full' }],
    };
  };
  expect(await scenario.runOnce(plan, hands)).toMatchObject({
    kind: 'halted',
    halt: { step: 'prove', because: expect.stringContaining('kv-1 has raised the alarm NOSPACE') as string },
  });
});
