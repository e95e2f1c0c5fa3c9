import { afterEach, expect, test, vi } from 'vitest';
import { SimulatedReleases } from '../../testing/simulated-releases.js';
import * as logins from './rolled-back-logins.js';

afterEach(() => vi.restoreAllMocks());

test("a command with nothing to do repeats the last run's revocations, in case that was killed", async () => {
  const releases = new SimulatedReleases({
    seed: 1,
    nodes: 3,
    strategy: 'swap',
    needs: 'quorum',
    canDowngrade: true,
  });
  await releases.run('moult infra-v2 upgrade');
  await releases.run('moult infra-v2 rollback');
  const settle = vi.spyOn(logins, 'settleRolledBackLogins');
  expect((await releases.run('moult infra-v2 rollback')).join()).toContain('nothing to do');
  expect(settle.mock.calls.map(([, , plan]) => plan)).toMatchObject([{ intent: 'rollback' }]);
});
