import { expect, test } from 'vitest';
import type { Lease } from '../journal/lease.js';
import type { StrategyName } from '../model/release.js';
import { type Ended, type Faults, Interleaved, prng } from '../simulator/index.js';
import { story, type Story, wrongAfter } from './story.js';
import { selectStride } from './sweeps.js';

/** The options of a race between two runners. */
export interface Race {
  readonly faults: Faults;
  readonly lease?: (story: Story) => Lease;
  /** The second runner's start delay (ms). With 0, a random choice decides which runner starts first. */
  readonly laterMs?: number;
}

/** Runs two runners against one journal. A runner that finds the lease taken retries until it is free. */
export async function race(
  one: Story,
  seed: number,
  { faults, lease, laterMs = 0 }: Race,
): Promise<readonly Ended['kind'][]> {
  const { scenario, plan } = one;
  const track = new Interleaved(scenario.world.time, prng(seed), 2);
  const enter = async (name: string, mine: Faults, after: number): Promise<Ended['kind']> => {
    const turns = track.of(name);
    try {
      if (after > 0) await turns.take(after);
      for (;;) {
        const hands = scenario.hands(mine, turns);
        if (lease !== undefined) Object.assign(hands.ports, { lease: lease(one) });
        const end = await scenario.runOnce(plan, hands);
        if (end.kind !== 'busy') return end.kind;
        await turns.take(7_000);
      }
    } finally {
      track.leave();
    }
  };
  return Promise.all([enter('first', faults, 0), enter('second', {}, laterMs)]);
}

/** Declares a test of `count` races, each with its own seed, rotating through the strategies. */
export function races(
  count: number,
  strategies: readonly [StrategyName, ...StrategyName[]] = ['swap', 'replace'],
): void {
  test(
    `of two runners racing ${String(count)} times by ${strategies.join(' and ')} exactly one acts at a time, and the run ends as it should`,
    { timeout: 120_000 },
    async () => {
      const stride = selectStride(1);
      const ends = new Map<string, number>();
      for (let seed = 0; seed < count; seed += stride) {
        const strategy = strategies[seed % strategies.length] ?? strategies[0];
        const one = await story('upgrade', { seed, nodes: 3, strategy });
        // A third of the races have no fault. In the others, the first runner is suspended before one of its calls.
        const where = seed % 3 === 1 ? 'before-check' : 'before-call';
        const faults: Faults = seed % 3 === 0 ? {} : { freezeAt: { effect: 1 + ((seed * 7) % 34), where } };
        const kinds = await race(one, seed, { faults, laterMs: seed % 4 === 0 ? 0 : 2_000 });
        expect({ seed, kinds, wrong: wrongAfter(one) }).toMatchObject({ seed, wrong: [] });
        expect(kinds).toContain('finished');
        const key = [...kinds].sort().join(' + ');
        ends.set(key, (ends.get(key) ?? 0) + 1);
      }
      console.log(`${String(count)} races:`, Object.fromEntries(ends));
      expect(ends.get('finished + overtaken') ?? 0).toBeGreaterThan((0.3 * count) / stride);
    },
  );
}
