import { expect, test } from 'vitest';
import { seededRoot } from '../test-support/seeded-root.js';
import { listSeeds, selectSeeds } from '../test-support/sweeps.js';

test.each(selectSeeds([1, 51, 101, 151]))(
  '50 seeded root volume replacements from seed %i finish correctly',
  { timeout: 120_000 },
  async (first) => {
    for (const seed of listSeeds(first, 50)) {
      const { end, wrong } = await seededRoot(seed);
      expect({ seed, end, wrong }).toEqual({ seed, end: 'finished', wrong: [] });
    }
  },
);
