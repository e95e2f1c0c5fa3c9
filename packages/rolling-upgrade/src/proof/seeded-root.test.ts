import { expect, test } from 'vitest';
import { seededRoot } from '../test-support/seeded-root.js';

test('200 seeded root volume replacements finish correctly', { timeout: 120_000 }, async () => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const { end, wrong } = await seededRoot(seed);
    expect({ seed, end, wrong }).toEqual({ seed, end: 'finished', wrong: [] });
  }
});
