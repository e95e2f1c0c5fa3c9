import { expectReason } from '@moult/laboratory';
import type { Reason } from '@moult/service';
import { expect } from 'vitest';
import type { Ended, OwnersCluster } from './owners-cluster.js';

/** Runs `adopt`, expects that the cluster can be restarted but not upgraded, for this reason, and releases it. Returns the output of `adopt`. */
export async function expectUpgradeBlocker(
  owner: OwnersCluster,
  adopt: readonly string[],
  reason: Reason,
  variables: Readonly<Record<string, string>> = {},
): Promise<string> {
  const moult = (...args: readonly string[]): Promise<Ended> => owner.moult(args, undefined, variables);
  const { code, said } = await moult(...adopt);
  expect(code, said).toBe(0);
  expect(said).toContain('✓ restart can be used');
  const [, name = ''] = adopt;
  const refused = await moult('cluster', 'upgrade', name, '--image', owner.images.v2);
  const released = await moult('cluster', 'release', name);
  expectReason(refused, reason);
  expect([refused.code, released.code], released.said).toEqual([4, 0]);
  return said;
}
