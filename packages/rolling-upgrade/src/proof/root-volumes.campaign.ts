import { expect, test } from 'vitest';
import { seededRoot } from '../test-support/seeded-root.js';

/** `COUNT=n` runs fewer seeds, and `SEED=n` repeats one. */
const { SEED: only, COUNT: count = '3000' } = process.env;

test('3 000 seeded root volume replacements finish correctly', { timeout: 3_600_000 }, async () => {
  const seeds =
    only === undefined ? Array.from({ length: Number(count) }, (_, at) => at + 1) : [Number(only)];
  expect(seeds.length).toBeGreaterThan(0);
  for (const seed of seeds) {
    const { end, wrong } = await seededRoot(seed);
    expect({ seed, end, wrong }, `repeat with SEED=${String(seed)}`).toEqual({
      seed,
      end: 'finished',
      wrong: [],
    });
  }
  console.log(`${String(seeds.length)} replacements of root volumes, none wrong`);
});
