import { expect, test } from 'vitest';
import { Scenario } from '../simulator/scenario.js';

test.each([
  { strategy: 'swap', proving: 'kv-1', victim: 'kv-3' },
  { strategy: 'swap', proving: 'kv-1', victim: 'kv-2' },
  { strategy: 'swap', proving: 'kv-3', victim: 'kv-1' },
  { strategy: 'replace', proving: 'kv-2', victim: 'kv-1' },
  { strategy: 'replace-root-volume', proving: 'kv-2', victim: 'kv-1' },
] as const)(
  'a run that waits for a terminated node halts at once, and advises an abort: %j',
  async ({ strategy, proving, victim }) => {
    const scenario = new Scenario({ seed: 1, nodes: 3, strategy });
    const { cloud, time } = scenario.world;
    const plan = await scenario.mustPlan('upgrade', '2');
    let lostAt = 0;
    const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
      const fact = event.kind === 'recorded' ? event.entry.fact : null;
      if (fact?.kind !== 'step-started' || fact.step !== 'prove' || fact.subject !== proving) return;
      const machine = [...cloud.machines.values()].find(
        ({ node, state }) => node === victim && state === 'running',
      );
      if (machine !== undefined) cloud.end(machine);
      lostAt = time.now;
    });
    expect(end).toMatchObject({
      halt: { because: `the instance of ${victim} was terminated`, next: [{ command: 'abort' }] },
    });
    expect(time.now - lostAt).toBeLessThan(30_000);
    await scenario.ask('abort', 'as advised');
    expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
    expect(time.now - lostAt).toBeLessThan(120_000);
  },
);
