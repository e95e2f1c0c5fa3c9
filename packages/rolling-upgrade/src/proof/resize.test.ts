import { describe, expect, test } from 'vitest';
import { beginResize, findProblems, planSize, readSize, requirePlan } from '../test-support/resized.js';
import { selectStride } from '../test-support/sweeps.js';

describe.each([
  [3, 5],
  [5, 3],
])('a resize from %i to %i nodes', (from, to) => {
  async function countCalls() {
    const { scenario, plan } = await beginResize(from, to);
    const hands = scenario.hands();
    expect(await scenario.runOnce(plan, hands)).toMatchObject({ kind: 'finished', outcome: 'done' });
    return hands.touches;
  }

  test.each(['before', 'after'] as const)(
    'resumes after a kill %s every call',
    { timeout: 120_000 },
    async (when) => {
      for (let touch = await countCalls(); touch > 0; touch -= selectStride(1)) {
        const { scenario, plan } = await beginResize(from, to);
        const { kind } = await scenario.runToEnd(plan, [{ killAt: { touch, when } }]);
        const found = {
          touch,
          kind,
          size: await readSize(scenario, plan),
          wrong: findProblems(scenario, plan, to),
        };
        expect(found).toEqual({ touch, kind: 'finished', size: to, wrong: [] });
        expect(scenario.world.cloud.machines.size).toBe(5);
      }
    },
  );

  test('finishes although answers are lost', async () => {
    const { scenario, plan } = await beginResize(from, to);
    expect(await scenario.runToEnd(plan, [{ loseShare: 0.5 }])).toMatchObject({ outcome: 'done' });
    expect(findProblems(scenario, plan, to)).toEqual([]);
  });

  test('leaves a sound cluster when it is aborted at any point', { timeout: 120_000 }, async () => {
    const sizes = new Set<number>();
    for (let touch = (await countCalls()) - 4; touch > 4; touch -= 3) {
      const { scenario, plan } = await beginResize(from, to);
      await scenario.runOnce(plan, scenario.hands({ killAt: { touch, when: 'after' } }));
      await scenario.ask('abort', 'test');
      expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', left: [] });
      const size = await readSize(scenario, plan);
      expect({ touch, wrong: findProblems(scenario, plan, size) }).toEqual({ touch, wrong: [] });
      sizes.add(size);
    }
    expect([...sizes].sort()).toEqual([3, 4, 5]);
  });

  test.each(['kv-1', 'kv-3', 'kv-4', 'kv-5'])(
    'gets there by abort, repair and another resize if %s is terminated at any point',
    { timeout: 120_000 },
    async (victim) => {
      for (let touch = (await countCalls()) - 1; touch > 0; touch -= selectStride(4)) {
        const { scenario, plan } = await beginResize(from, to);
        const { cloud, time } = scenario.world;
        const hands = scenario.hands();
        let isDue = true;
        time.everyTick(() => {
          if (!isDue || hands.touches < touch) return;
          isDue = false;
          for (const one of cloud.machines.values())
            if (one.node === victim && one.state === 'running') cloud.end(one);
        });
        let end = await scenario.runOnce(plan, hands);
        if (end.kind === 'halted') {
          await scenario.ask('abort', 'a member is gone');
          end = await scenario.runOnce(plan);
        }
        expect({ touch, end }).toMatchObject({ touch, end: { kind: 'finished' } });
        const size = await readSize(scenario, plan);
        const repair = await planSize(scenario, size, size);
        if (repair.kind !== 'nothing-to-do') await scenario.runOnce(requirePlan(repair));
        if (size !== to) await scenario.runOnce(requirePlan(await planSize(scenario, size, to)));
        expect({ touch, wrong: findProblems(scenario, plan, to) }).toEqual({ touch, wrong: [] });
      }
    },
  );
});
