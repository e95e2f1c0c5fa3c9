import { expect, test } from 'vitest';
import { seededUpgrade } from '../test-support/seeded-upgrade.js';
import { listSeeds, selectSeeds } from '../test-support/sweeps.js';

test.each(selectSeeds([1, 51, 101, 151]))(
  '50 seeded upgrades from seed %i finish correctly',
  { timeout: 60_000 },
  async (first) => {
    for (const seed of listSeeds(first, 50)) {
      const { end, wrong } = await seededUpgrade(seed);
      expect({ seed, end, wrong }).toEqual({ seed, end: 'finished', wrong: [] });
    }
  },
);

test('the same seed gives the same journal, byte for byte', async () => {
  for (const seed of [3, 17, 99]) {
    const first = await seededUpgrade(seed);
    const second = await seededUpgrade(seed);
    expect(second).toEqual(first);
    expect(first.journal.length).toBeGreaterThan(100);
  }
});
