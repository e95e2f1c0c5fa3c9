import { describe, expect, test } from 'vitest';
import { breakNode, Scenario } from '../simulator/index.js';
import { ringOf } from '../test-support/ring.js';
import { parsePlan, planToJson } from './json.js';
import type { Plan } from './plan.js';
import { printPlan } from './print.js';
import { describeRefusal } from './refusal.js';

function wavesOf({ moves }: Plan): string[] {
  const numbers = [...new Set(moves.map(({ wave }) => wave))];
  return numbers.map((number) =>
    moves.flatMap(({ node, wave }) => (wave === number ? node.slice(3) : [])).join(' '),
  );
}

async function refusalsOf(scenario: Scenario, release = scenario.release('2')) {
  const planned = await scenario.plan('upgrade', release);
  return planned.kind === 'refused' ? planned.refusals : [];
}

describe('a service without a leader', () => {
  test('may have an even number of nodes, and goes one node at a time by default', async () => {
    const plan = await new Scenario(ringOf(4, 1)).mustPlan('upgrade', '2');
    expect(plan.moves.map(({ place, wave }) => [place, wave])).toEqual(Array(4).fill(['replica', undefined]));
    expect(printPlan(plan)).not.toMatch(/leader|follower|voter|quorum|wave/);
  });

  test.each([1, 2])('is refused with a keyspace of %i replicas, which the refusal names', async (factor) => {
    const scenario = new Scenario(ringOf(6));
    scenario.world.ring?.keyspaces.set('carts', factor);
    expect((await refusalsOf(scenario)).map(describeRefusal)).toEqual([
      `Stopping kv-1 would make data unavailable (keyspace carts: ${factor - 1} of ${factor} replicas left, ${factor} needed): add replicas first.`,
    ]);
  });

  test('is refused if two replicas of one group are down, although a majority of nodes is up', async () => {
    const scenario = new Scenario(ringOf(9));
    for (const node of ['kv-1', 'kv-2']) breakNode(scenario, node, 'frozen');
    expect(await refusalsOf(scenario)).toMatchObject([{ kind: 'replica-group', group: 'keyspace orders' }]);
  });

  test('is refused while a peer sees a replica down', async () => {
    const scenario = new Scenario(ringOf(3));
    scenario.world.ring?.blindSpots.set('kv-2', ['kv-3']);
    expect(await refusalsOf(scenario)).toMatchObject([{ kind: 'replica-group', unavailable: ['kv-3'] }]);
  });

  test('heals the unhealthy nodes of one zone one by one, before the waves', async () => {
    const scenario = new Scenario(ringOf(9));
    for (const node of ['kv-2', 'kv-5']) breakNode(scenario, node, 'service-stopped');
    const plan = await scenario.mustPlan('upgrade', '2');
    expect(wavesOf(plan)).toEqual(['2', '5', '8', '1 4 7', '3 6 9']);
    expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  });

  test('repairs two dead nodes of one group, because that stops nothing', async () => {
    const scenario = new Scenario(ringOf(3, 1));
    const nodes = ['kv-1', 'kv-2'];
    for (const node of nodes) breakNode(scenario, node, 'terminated');
    const planned = await scenario.plan('heal', scenario.release('1'), { nodes, rebuild: false });
    if (planned.kind !== 'planned') throw new Error(JSON.stringify(planned));
    expect(await scenario.runToEnd(planned.plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  });

  test.each([
    ['none', 3],
    ['terminated', 2],
  ] as const)('rebuilds a node (fault: %s) with a keyspace of %i replicas', async (fault, factor) => {
    const scenario = new Scenario(ringOf(6));
    scenario.world.ring?.keyspaces.set('carts', factor);
    breakNode(scenario, 'kv-1', fault);
    scenario.world.time.pass(2 * scenario.world.profile.staleMs);
    const planned = await scenario.plan('heal', scenario.release('1'), { nodes: ['kv-1'], rebuild: true });
    if (planned.kind !== 'planned') throw new Error(JSON.stringify(planned));
    expect(await scenario.runToEnd(planned.plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  });

  test('rebuilds no node while another of its replicas is down', async () => {
    const scenario = new Scenario(ringOf(9));
    for (const node of ['kv-1', 'kv-2']) breakNode(scenario, node, 'terminated');
    scenario.world.time.pass(2 * scenario.world.profile.staleMs);
    const planned = await scenario.plan('heal', scenario.release('1'), { nodes: ['kv-1'], rebuild: true });
    expect(planned).toMatchObject({ refusals: [{ kind: 'no-quorum', healthy: 1, needed: 2 }] });
  });

  test('sets its own shortest bake time', async () => {
    const scenario = new Scenario({ ...ringOf(3), settings: { bakeMs: 1_999 } });
    expect(await refusalsOf(scenario)).toEqual([
      { kind: 'bake-too-short', bakeMs: 1_999, neededMs: 2_000, service: 'kv' },
    ]);
  });
});

describe('waves', () => {
  test('are the canary, the rest of its zone, and then each other zone', async () => {
    const plan = await new Scenario(ringOf(9)).mustPlan('upgrade', '2');
    expect(wavesOf(plan)).toEqual(['1', '4 7', '2 5 8', '3 6 9']);
    expect(printPlan(plan)).toContain('in 4 waves');
    expect(parsePlan(planToJson(plan))).toEqual(plan);
  });

  test('are no larger than maxUnavailable', async () => {
    const plan = await new Scenario(ringOf(9, 2)).mustPlan('upgrade', '2');
    expect(wavesOf(plan)).toEqual(['1', '4 7', '2 5', '8', '3 6', '9']);
  });

  test('keep two replicas of one group apart, even within a zone', async () => {
    // The ring wraps around from kv-8 to kv-1, so kv-8 and kv-2 hold replicas of the same data and cannot be replaced together.
    const plan = await new Scenario(ringOf(8)).mustPlan('upgrade', '2');
    expect(wavesOf(plan)).toEqual(['1', '4 7', '2 5', '8', '3 6']);
  });

  test('are refused if root volumes are replaced', async () => {
    const scenario = new Scenario({ ...ringOf(6), strategy: 'replace-root-volume' });
    expect(await refusalsOf(scenario)).toMatchObject([{ kind: 'too-many-at-once', allowed: 1 }]);
  });
});
