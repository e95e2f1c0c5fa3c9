import type { Plan } from '@moult/rolling-upgrade/internal';
import * as aws from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackupAccount } from '../testing/backup-account.js';
import { clusterTags } from '../testing/recorded-session.js';
import { upgradeCopies } from './upgrade-copies.js';

/** A plan that found the node `kv-1` on this instance. */
function createPlan(serviceVersion: string, from: string | null, more: Partial<Plan> = {}): Plan {
  const moves = [{ node: 'kv-1', place: 'follower', from }];
  return { intent: 'upgrade', serviceVersion, image: { id: 'ami' }, nodes: [], moves, ...more } as Plan;
}

const converting = { conversion: { way: 'forth', from: '1' } } as const;

test.each([
  ['a completed upgrade', [createPlan('2', 'i-1'), createPlan('3', 'i-2')], '2'],
  ['an upgrade that was aborted before the node', [createPlan('2', 'i-1'), createPlan('2', 'i-1')], '1'],
  ['the repair of another node', [createPlan('2', null, { moves: [] }), createPlan('2', 'i-1')], '1'],
  ['an aborted conversion', [createPlan('2', 'i-1', converting), createPlan('2', 'i-2', converting)], '1'],
  [
    'an undone conversion',
    [createPlan('2', 'i-1', converting), createPlan('1', 'i-2', { intent: 'rollback' })],
    '1',
  ],
])('after %s, a copy has the version that its node ran', async (_, later, version) => {
  const { session, snapshots, now } = new BackupAccount();
  const plans = [createPlan('1', null), ...later].map((plan, at) => ({
    run: String(at),
    at,
    plan: { ...plan, hash: String(at) },
  }));
  const spy = vi.spyOn(aws, 'readAcceptedPlans').mockResolvedValue(plans);
  onTestFinished(() => spy.mockRestore());
  snapshots.set('snap-1', {
    SnapshotId: 'snap-1',
    VolumeId: 'vol-0a',
    State: 'completed',
    Encrypted: true,
    VolumeSize: 8,
    StartTime: now,
    Tags: clusterTags({ node: 'kv-1', plan: '2' }),
  });
  const copies = await upgradeCopies(session, 'prod');
  expect(copies).toMatchObject([{ manifest: { serviceVersion: version } }]);
  expect(copies[0]?.needsConversion ?? false).toBe(later.at(-1)?.conversion !== undefined);
});
