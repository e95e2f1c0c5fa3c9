import { describe, expect, test } from 'vitest';
import type { Wait } from '../decide/decision.js';
import { aftermath, Scenario } from '../simulator/index.js';
import { atStep, longWatched, says } from '../test-support/at-step.js';

describe('a busy cluster', () => {
  test.each(['swap', 'replace'] as const)(
    'is upgraded with %s, and no bake time restarts',
    async (strategy) => {
      const scenario = new Scenario({ seed: 3, nodes: 3, strategy });
      scenario.world.service.load = 500;
      const plan = await scenario.mustPlan('upgrade', '2');
      const waits: Wait[] = [];
      const end = await scenario.runToEnd(plan, [], (event) => {
        if (event.kind === 'waiting') waits.push(...event.waits);
      });
      expect([end.kind, aftermath(scenario.world, plan)]).toEqual(['finished', []]);
      expect(waits.filter(({ restarts }) => restarts !== undefined)).toEqual([]);
    },
  );

  test.each([
    ['a follower that was read later', 'kv-2', 'pass'],
    ['the leader', 'kv-3', 'wait'],
  ] as const)('the decision for a member behind %s, %s, is to %s', async (_, ahead, kind) => {
    const here = await atStep('prove');
    const decision = here.decide(
      (seen) => says(seen, ahead, (answer) => (answer.appliedIndex = (answer.appliedIndex ?? 0) + 251)),
      longWatched('kv-1', here),
    );
    expect(decision.kind).toBe(kind);
  });

  test('a deposed leader is no standard for lag', async () => {
    const here = await atStep('prove');
    const decision = here.decide(
      (seen) =>
        says(seen, 'kv-2', (answer) => {
          answer.term = (answer.term ?? 0) + 1;
          answer.appliedIndex = (answer.appliedIndex ?? 0) + 251;
        }),
      longWatched('kv-1', here),
    );
    expect(decision).toMatchObject({ kind: 'wait', waits: [{ for: [{ on: 'caught-up' }] }] });
  });
});

describe('a bake time', () => {
  test('says how often it has restarted, and why', async () => {
    const scenario = new Scenario({ seed: 3, nodes: 3, settings: { canaryBakeMs: 20_000 } });
    const { service, time } = scenario.world;
    const plan = await scenario.mustPlan('upgrade', '2');
    const seen = new Map<number, string>();
    let faults = 0;
    await scenario.runToEnd(plan, [], (event) => {
      const wait = event.kind === 'waiting' ? event.waits.find(({ step }) => step === 'prove') : undefined;
      if (wait?.subject !== 'kv-1' || wait.for.length > 0) return;
      if (wait.restarts !== undefined) seen.set(wait.restarts.count, wait.restarts.because);
      if (faults === 2 || faults > seen.size) return;
      faults += 1;
      service.wrongWays.set('kv-2', 'kv-3');
      time.in(5_000, () => service.wrongWays.clear());
    });
    expect([...seen]).toEqual([
      [1, 'kv-2 not healthy yet'],
      [2, 'kv-2 not healthy yet'],
    ]);
  });

  test('names a gap between two observations as the reason', async () => {
    const here = await atStep('prove');
    const last = here.observation.at - 30_000;
    expect(here.decide(undefined, { 'kv-1': { passes: 2, since: last - 1_000, last } })).toMatchObject({
      waits: [{ restarts: { count: 1, because: '30 s passed between two observations' } }],
    });
  });
});
