import { expect, test } from 'vitest';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { clusterTags, recordedSession } from '../testing/recorded-session.js';
import { adoptedTarget } from './adopted-target.js';
import type { AdoptedCluster } from './cluster/record.js';
import { moveRootData } from './move-root-data.js';
import { pruneAdopted } from './old-snapshots.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import { withAdoptedLease } from './with-adopted-lease.js';

test('pruning deletes only expired snapshots that no rollback needs', async () => {
  const snapshot = (SnapshotId: string, keepUntil: string) => ({
    SnapshotId,
    Tags: clusterTags({ environment: 'adopted', cluster: 'kv', plan: 'p', 'keep-until': keepUntil }),
  });
  const Snapshots = [
    snapshot('snap-expired', '2026-01-01T00:00:00Z'),
    snapshot('snap-rollback', '2026-01-01T00:00:00Z'),
    snapshot('snap-current', '2026-01-03T00:00:00Z'),
  ];
  const { session, writes } = recordedSession({ DescribeSnapshotsCommand: { Snapshots } });
  const account = { ...adoptedAccount(), clients: session.clients, now: () => new Date('2026-01-02') };
  await pruneAdopted(account, { name: 'kv' } as AdoptedCluster, [{ snapshot: 'snap-rollback' }]);
  expect(writes).toEqual([{ name: 'DeleteSnapshot', input: { SnapshotId: 'snap-expired' } }]);
});

/** A simulated cluster whose user data formats the data disk, and a plan from before the user data changed. */
async function withHarmfulUserData() {
  const { scenario, session, stopped } = await adoptedScenario('#!/bin/sh\nmkfs.ext4 /dev/sdf\n');
  const plan = await scenario.mustPlan('upgrade', '2');
  const cluster = await managedOf(session);
  const planned = { kind: 'planned', plan, seen: await scenario.observe() } as const;
  const rollout = { target: adoptedTarget(session, { image: plan.image }), planned, last: cluster.last };
  return { cluster, rollout, stopped };
}

test('no upgrade is planned if user data would format the data disk', async () => {
  const { target, last } = (await withHarmfulUserData()).rollout;
  await expect(planRollout(target, { intent: 'upgrade', last })).rejects.toMatchObject({
    reasons: expect.arrayContaining(['user-data-destroys-data']) as unknown,
  });
});

test('a run halts before it stops a member whose user data would format the data disk', async () => {
  const { cluster, rollout, stopped } = await withHarmfulUserData();
  await expect(startRun(cluster.forCommand('upgrade'), rollout)).rejects.toMatchObject({
    kind: 'needs-operator',
    outcome: { reasons: expect.arrayContaining(['halted']) as unknown },
  });
  expect(stopped).toEqual([]);
});

test('an adopted cluster’s run does not begin if another one began after it was planned', async () => {
  const { cluster, rollout } = await withHarmfulUserData();
  await expect(startRun(cluster.forCommand('upgrade'), rollout)).rejects.toMatchObject({
    kind: 'needs-operator',
  });
  const later = { ...cluster, runner: { ...cluster.runner, now: () => new Date(1_000) } };
  await expect(startRun(later.forCommand('upgrade'), rollout)).rejects.toMatchObject({
    exitCode: 3,
    reasons: ['other-plan'],
  });
});

/** A survey of a cluster whose only node has its data on the root volume. */
function rootDataSurvey(findings: readonly object[]): ClusterSurvey {
  const node = { name: 'kv-1', instance: 'i-1', volume: 'vol-root', mount: { at: '/' } };
  const login = { user: 'admin', keyPair: null, reachedAt: 'private' };
  const found = { service: 'etcd', unit: 'etcd', login, nodes: [node] };
  const survey = { found, findings, instances: [{ root: 'vol-root' }], members: [], hostKeys: new Map() };
  return survey as unknown as ClusterSurvey;
}

test('data is not moved off root volumes if the survey found a blocker', async () => {
  const survey = rootDataSurvey([{ kind: 'refused', reason: 'user-data-destroys-data', says: 'mkfs' }]);
  const confirm = () => Promise.resolve(false);
  await expect(moveRootData(adoptedAccount(), { name: 'kv', survey, confirm })).rejects.toMatchObject({
    kind: 'refused',
  });
});

test('data is not moved off root volumes while another runner holds the lease', async () => {
  const account = adoptedAccount();
  const request = { name: 'kv', survey: rootDataSurvey([]), confirm: () => Promise.resolve(true) };
  const lease = { cluster: { name: 'kv' }, command: 'read' } as const;
  await withAdoptedLease({ ...account, holder: 'grace' }, lease, async () => {
    await expect(moveRootData(account, request)).rejects.toMatchObject({ exitCode: 3 });
  });
});

// Safety rule: a node's files are saved when the engine stops its service. The engine skips that step for an unhealthy node, so the files
// could be lost.
test.each([
  ['upgrade', 'unhealthy', { kind: 'silent' }, true],
  ['upgrade', 'unhealthy', { kind: 'answered', volume: { kind: 'unmounted' } }, true],
  ['upgrade', 'unhealthy', { kind: 'answered', volume: { kind: 'mounted' } }, false],
  ['upgrade', 'follower', { kind: 'silent' }, false],
] as const)(
  'the %s of a %s node with carried files and the machine %j is refused: %s',
  (...[intent, place, answer, isRefused]) => {
    const nodes = [{ name: 'kv-1', instance: 'i-1', files: ['/etc/kv.pem'], mount: { at: '/srv' } }];
    const session = { account: adoptedAccount(), cluster: { name: 'kv', nodes }, opened: {} };
    const planned = {
      kind: 'planned',
      plan: { intent, moves: [{ node: 'kv-1', place }] },
      seen: { guests: [{ instance: 'i-1', answer }] },
    };
    const check = () => adoptedTarget(session as never, {} as never).checkPlan(planned as never);
    if (isRefused) expect(check).toThrow(expect.objectContaining({ reasons: ['file-not-carriable'] }));
    else expect(check).not.toThrow();
  },
);
