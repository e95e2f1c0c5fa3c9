import { expect, test } from 'vitest';
import { simulateUpgrade } from './testing/simulated-upgrade.js';

/** Counts the AWS calls for the second and third nodes. The first is excluded because of its longer bake time. */
async function callsForTwoNodes(nodes: number): Promise<number> {
  const after: number[] = [];
  await simulateUpgrade(nodes, {
    aside: (work) => work(),
    recorded: (fact, calls) => {
      if (fact.kind === 'step-passed' && fact.step === 'retire-old') after.push(calls);
      return after.length === 3 ? 'stop' : 'go-on';
    },
    forgotten: () => undefined,
  });
  const [first = 0, , third = 0] = after;
  return third - first;
}

test(
  'a node takes as many calls to AWS in a large cluster as in a small one',
  { timeout: 120_000 },
  async () => {
    const [small, large] = [await callsForTwoNodes(5), await callsForTwoNodes(51)];
    expect(small).toBeGreaterThan(0);
    expect(large / small).toBeLessThan(1.1);
  },
);
