import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { currentRunAt } from '../rollout/current-run.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { clusterTags, recordedSession } from '../testing/recorded-session.js';
import { instances } from '../testing/test-session.js';
import { type AdoptedSession, runRecordsOf, startAdoptedRun } from './adopted-run.js';
import type { AdoptedCluster } from './cluster/record.js';
import { moveRootData } from './move-root-data.js';
import { pruneAdopted } from './old-snapshots.js';
import { planAdoptedRollout } from './plan-adopted-rollout.js';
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

/** A simulated cluster whose user data formats the data disk, and the instances whose service a run has stopped. */
async function withHarmfulUserData() {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  const plan = await scenario.mustPlan('upgrade', '2');
  const nodes = (await scenario.observe()).cloud.instances.map(({ id, node }) => ({
    name: node,
    instance: id,
    data: '/srv/etcd/member',
    mount: { at: '/srv/etcd' },
  }));
  const Instances = nodes.map(({ instance }) => ({ ...instances[0], InstanceId: instance }));
  const { session } = recordedSession({
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
    DescribeInstanceAttributeCommand: { UserData: { Value: btoa('#!/bin/sh\nmkfs.ext4 /dev/sdf\n') } },
  });
  const { ports } = scenario.hands();
  const stopped: string[] = [];
  const guests: typeof ports.guests = {
    ...ports.guests,
    stopService: (effect, call) => {
      stopped.push(effect.instance);
      return ports.guests.stopService(effect, call);
    },
  };
  const work = {
    account: { ...adoptedAccount(), clients: session.clients },
    cluster: { name: 'kv', service: 'etcd', nodes },
    opened: { ports: () => ({ ...ports, guests }) },
    writes: 'left',
  } as unknown as AdoptedSession;
  const currentRun = () => currentRunAt(runRecordsOf(work.account, work.cluster));
  return { work, plan, stopped, currentRun };
}

test('no upgrade is planned if user data would format the data disk', async () => {
  const { work, plan, currentRun } = await withHarmfulUserData();
  const { account, cluster, opened } = work;
  const request = {
    opened,
    intent: 'upgrade',
    target: { image: plan.image },
    last: await currentRun(),
  } as const;
  await expect(planAdoptedRollout(account, cluster, request)).rejects.toMatchObject({
    reasons: expect.arrayContaining(['user-data-destroys-data']) as unknown,
  });
});

test('a run halts before it stops a member whose user data would format the data disk', async () => {
  const { work, plan, stopped, currentRun } = await withHarmfulUserData();
  expect(await startAdoptedRun(work, plan, await currentRun())).toMatchObject({ kind: 'halted' });
  expect(stopped).toEqual([]);
});

test('an adopted cluster’s run does not begin if another one began after it was planned', async () => {
  const { work, plan, currentRun } = await withHarmfulUserData();
  const before = await currentRun();
  await startAdoptedRun(work, plan, before);
  const later = { ...work, account: { ...work.account, now: () => new Date(1_000) } };
  await expect(startAdoptedRun(later, plan, before)).rejects.toMatchObject({ exitCode: 3 });
});

/** A survey of a cluster whose only node has its data on the root volume. */
function rootDataSurvey(findings: readonly object[]): ClusterSurvey {
  const node = { name: 'kv-1', instance: 'i-1', volume: 'vol-root' };
  const login = { user: 'admin', keyPair: null, reachedAt: 'private' };
  const found = { service: 'etcd', unit: 'etcd', login, nodes: [node] };
  const survey = { found, findings, instances: [{ root: 'vol-root' }], members: [], hostKeys: new Map() };
  return survey as unknown as ClusterSurvey;
}

test('data is not moved off root volumes if the survey found a blocker', async () => {
  const survey = rootDataSurvey([{ kind: 'refused', reason: 'user-data-destroys-data', says: 'mkfs' }]);
  const confirm = () => Promise.resolve(false);
  expect(await moveRootData(adoptedAccount(), { name: 'kv', survey, confirm })).toBe(4);
});

test('data is not moved off root volumes while another runner holds the lease', async () => {
  const account = adoptedAccount();
  const request = { name: 'kv', survey: rootDataSurvey([]), confirm: () => Promise.resolve(true) };
  const lease = { cluster: { name: 'kv' }, lease: 'lease.json' } as const;
  await withAdoptedLease({ ...account, holder: 'grace' }, lease, async () => {
    await expect(moveRootData(account, request)).rejects.toMatchObject({ exitCode: 3 });
  });
});
