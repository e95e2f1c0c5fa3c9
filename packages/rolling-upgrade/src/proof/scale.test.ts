import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';
import { costPerNode } from '../test-support/per-node.js';

// Even node counts are refused, hence 51 nodes here and 501 in the campaign.
test(
  'effects and journal bytes per node stay within 10 % from 3 to 51 nodes',
  { timeout: 60_000 },
  async () => {
    const costs = [];
    for (const nodes of [3, 5, 7, 51]) costs.push(await costPerNode(nodes));
    for (const cost of costs) console.log(cost.text);
    expect(costs.flatMap((cost) => cost.wrong)).toEqual([]);
    for (const what of ['effects', 'bytes'] as const) {
      const values = costs.map((cost) => cost[what]);
      expect(Math.max(...values) / Math.min(...values), what).toBeLessThan(1.1);
    }
  },
);

test('an observation queries as many nodes in a large cluster as in a small one', async () => {
  for (const nodes of [5, 21]) {
    const scenario = new Scenario({ seed: 4, nodes });
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    const cloud = hands.ports.eyes.cloud.bind(hands.ports.eyes);
    const asked: number[] = [];
    hands.ports.eyes.cloud = (cluster, volumes, names) => {
      expect(volumes).toHaveLength(names?.length ?? nodes);
      asked.push(volumes.length);
      return cloud(cluster, volumes, names);
    };
    expect(await scenario.runOnce(plan, hands)).toMatchObject({ kind: 'finished' });
    // An observation covers at most four nodes: two in progress and the two that may follow. Only the run's final step covers all nodes.
    const whole = asked.indexOf(nodes);
    expect(Math.max(...asked.slice(0, whole)), `${String(nodes)} nodes`).toBe(4);
    expect(asked.length - whole).toBeLessThan(5);
  }
});
