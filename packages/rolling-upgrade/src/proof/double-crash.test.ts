import { expect, test } from 'vitest';
import { prng } from '../simulator/index.js';
import { type Kind, story, wrongAfter } from '../test-support/story.js';
import { selectSeeds } from '../test-support/sweeps.js';

const kinds: readonly Kind[] = ['create', 'upgrade', 'rollback'];

const random = prng(20);
const pick = (below: number): number => Math.floor(random() * below);
const when = (): 'before' | 'after' => (random() < 0.5 ? 'before' : 'after');
const samples = Array.from({ length: 600 }, (_, seed) => ({
  seed,
  strategy: random() < 0.5 ? ('swap' as const) : ('replace' as const),
  kind: kinds[pick(3)] ?? 'upgrade',
  first: { touch: 1 + pick(280), when: when() },
  second: { touch: 1 + pick(200), when: when() },
}));

test.each(selectSeeds([0, 150, 300, 450]))(
  'a run that is killed twice, at 150 pairs of I/O calls from sample %i, still finishes correctly',
  { timeout: 120_000 },
  async (from) => {
    for (const sample of selectSeeds(samples.slice(from, from + 150))) {
      const { seed, strategy, kind, first, second } = sample;
      const one = await story(kind, { seed, nodes: 3, strategy });
      const end = await one.scenario.runToEnd(one.plan, [{ killAt: first }, { killAt: second }]);
      expect({ sample, end: end.kind, wrong: wrongAfter(one) }).toMatchObject({ end: 'finished', wrong: [] });
    }
  },
);
