import { expect, test } from 'vitest';
import { SimulatedReleases } from '../testing/simulated-releases.js';

// With these seeds, the first read after the run still lists the last node's terminated instance.
test.each([1, 4])('a stale list of instances does not fail a finished upgrade (seed %d)', async (seed) => {
  const releases = new SimulatedReleases({
    seed,
    nodes: 3,
    strategy: 'swap',
    needs: 'all',
    canDowngrade: true,
  });
  expect(await releases.run('npx infra-v2 upgrade')).toContainEqual(
    expect.stringMatching(/^done: a second plan/),
  );
});
