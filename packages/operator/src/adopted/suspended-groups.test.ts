import { expect, test } from 'vitest';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { MemoryScalingGroup } from '../testing/memory-scaling-group.js';
import { adoptedDeployment, adoptedTarget } from './adopted-target.js';
import type { AdoptedCluster } from './cluster/record.js';
import { findGroupBlockers } from './group-blockers.js';
import { moveRootData } from './move-root-data.js';
import type { ClusterSurvey } from './survey/survey-cluster.js';
import {
  areAllNodesBack,
  describeSuspension,
  resumeGroups,
  suspendGroups,
  withGroupsSuspended,
} from './suspended-groups.js';
import { withAdoptedLease } from './with-adopted-lease.js';

const all = ['AZRebalance', 'HealthCheck', 'InstanceRefresh', 'Launch', 'ReplaceUnhealthy', 'Terminate'];

/** Creates three nodes in one Auto Scaling group. */
function grouped(healthCheckType = 'EC2') {
  const nodes = ['1', '2', '3'].map((n) => ({
    name: `kv-${n}`,
    instance: `i-${n}`,
    mount: { at: '/' },
    volume: 'vol-root',
    group: 'kv',
  }));
  const group = new MemoryScalingGroup('kv', ['i-1', 'i-2', 'i-3']);
  group.healthCheckType = healthCheckType;
  const account = { ...adoptedAccount(), cloud: group.cloud };
  return { group, account, cluster: { name: 'kv', nodes } as unknown as AdoptedCluster };
}

function changeFirst({ instances }: MemoryScalingGroup, change: object): void {
  Object.assign(instances[0] ?? {}, change);
}

test('after a killed command the next one resumes the processes, except those suspended by their owner', async () => {
  const { group, account, cluster } = grouped();
  group.suspended.add('AZRebalance');
  await suspendGroups(account, cluster);
  expect([...group.suspended]).toEqual(all);
  const next = { ...account, holder: 'next' };
  await suspendGroups(next, cluster);
  await resumeGroups(next, cluster);
  expect([[...group.suspended], await describeSuspension(next, cluster)]).toEqual([['AZRebalance'], []]);
});

// Safety rule: resuming Auto Scaling would terminate a node that an aborted run has left out of service.
test.each([
  [['kv-1'], true, all],
  [[], false, all],
  [[], true, []],
])(
  'after an abort that left %j out, with healthy members: %j, these stay suspended: %j',
  async (left, healthy, stay) => {
    const { group, account, cluster } = grouped();
    await withGroupsSuspended(account, cluster, {
      work: () => Promise.resolve({ kind: 'finished', outcome: 'aborted', left } as const),
      isOver: (end) => areAllNodesBack(end, () => Promise.resolve(healthy)),
    });
    expect([...group.suspended]).toEqual(stay);
  },
);

test('a deleted group is forgotten', async () => {
  const { group, account, cluster } = grouped();
  await suspendGroups(account, cluster);
  group.isDeleted = true;
  await resumeGroups(account, cluster);
  expect(await describeSuspension(account, cluster)).toEqual([]);
});

test.each([
  [0, 300_000],
  [600, 600_000],
  [86_400, 900_000],
])(
  'behind a load balancer, health checks and replacement resume one after the other (grace %i s)',
  async (grace, ms) => {
    const { group, account, cluster } = grouped('ELB');
    group.graceSeconds = grace;
    await suspendGroups(account, cluster);
    const waits: unknown[] = [];
    await resumeGroups(account, cluster, (waited) => {
      waits.push([waited, group.suspended.has('HealthCheck'), group.suspended.has('ReplaceUnhealthy')]);
      return Promise.resolve();
    });
    expect(waits).toEqual([
      [ms, true, true],
      [120_000, false, true],
    ]);
    expect([...group.suspended]).toEqual([]);
  },
);

test('a group stays suspended while its load balancer rejects a node', async () => {
  const { group, account, cluster } = grouped('EBS,ELB');
  await suspendGroups(account, cluster);
  const failing = () => {
    if (!group.suspended.has('HealthCheck')) changeFirst(group, { health: 'Unhealthy' });
    return Promise.resolve();
  };
  await expect(resumeGroups(account, cluster, failing)).rejects.toMatchObject({
    reasons: ['member-unhealthy'],
  });
  expect([...group.suspended]).toEqual(all.filter((process) => process !== 'HealthCheck'));
  changeFirst(group, { health: 'Healthy' });
  await resumeGroups(account, cluster, () => Promise.resolve());
  expect([...group.suspended]).toEqual([]);
});

test('a group stays suspended for a run that began during the wait, and after Ctrl-C', async () => {
  const { group, account, cluster } = grouped('ELB');
  await suspendGroups(account, cluster);
  await resumeGroups(account, cluster, () => suspendGroups({ ...account, holder: 'next' }, cluster));
  const interrupted = resumeGroups(account, cluster, () => Promise.reject(new Error('aborted')));
  await expect(interrupted).rejects.toMatchObject({ exitCode: 130 });
  expect([...group.suspended]).toEqual(all);
});

test('standby is no blocker, and a policy without the right to list refreshes gives a notice', async () => {
  const { group, account, cluster } = grouped();
  changeFirst(group, { lifecycle: 'Standby' });
  group.refresh = 'denied';
  expect(await findGroupBlockers(account, cluster)).toEqual([]);
  expect(account.lines).toEqual([expect.stringContaining('autoscaling:DescribeInstanceRefreshes')]);
});

/** A simulated cluster in one Auto Scaling group, and a plan to upgrade it. */
async function simulated() {
  const { scenario, session: plain, stopped } = await adoptedScenario('');
  const nodes = plain.cluster.nodes.map((node) => ({ ...node, group: 'kv' }));
  const group = new MemoryScalingGroup(
    'kv',
    nodes.map(({ instance }) => instance),
  );
  const session = {
    ...plain,
    account: { ...plain.account, cloud: group.cloud },
    cluster: { ...plain.cluster, nodes },
  };
  const plan = await scenario.mustPlan('upgrade', '2');
  const cluster = await managedOf(session);
  const planned = { kind: 'planned', plan, seen: await scenario.observe() } as const;
  const rollout = { target: adoptedTarget(session, { image: plan.image }), planned, last: cluster.last };
  return { group, session, plan, cluster, rollout, stopped };
}

test.each<[string, string, (group: MemoryScalingGroup) => unknown]>([
  [
    'another instance',
    'shared-scaling-group',
    ({ instances }) => instances.push({ id: 'i-other', lifecycle: 'InService', health: 'Healthy' }),
  ],
  ['an unhealthy node', 'member-unhealthy', (group) => changeFirst(group, { health: 'Unhealthy' })],
  [
    'a terminating node',
    'member-unhealthy',
    (group) => changeFirst(group, { lifecycle: 'Terminating:Wait' }),
  ],
  ['an instance refresh', 'account-not-ready', (group) => (group.refresh = 'InProgress')],
])('no upgrade is planned for a group with %s', async (_, reason, change) => {
  const { group, rollout } = await simulated();
  change(group);
  const planning = planRollout(rollout.target, { intent: 'upgrade', last: rollout.last });
  await expect(planning).rejects.toMatchObject({ reasons: expect.arrayContaining([reason]) as unknown });
});

test('no member is stopped if an instance refresh begins after the plan', async () => {
  const { group, cluster, rollout, stopped } = await simulated();
  group.refresh = 'Pending';
  await expect(startRun(cluster.forCommand('upgrade'), rollout)).rejects.toMatchObject({
    kind: 'needs-operator',
  });
  expect(stopped).toEqual([]);
});

test('a group that was resumed during a run is suspended again before a member stops', async () => {
  const { group, session, plan } = await simulated();
  await adoptedDeployment(session).execute('run', plan, async ({ ports: { guests } }) => {
    expect([...group.suspended]).toEqual(all);
    group.suspended.clear();
    const stop = [
      { kind: 'stop-service', instance: session.cluster.nodes[0]?.instance },
      { notAfter: Infinity },
    ];
    await guests.stopService(...(stop as Parameters<typeof guests.stopService>));
    return { kind: 'paused', because: 'test' };
  });
  expect([...group.suspended]).toEqual(all);
});

function moveRequest({ nodes }: AdoptedCluster): Parameters<typeof moveRootData>[1] {
  const login = { user: 'admin', keyPair: null, reachedAt: 'private' };
  const found = { service: 'etcd', unit: 'etcd', login, nodes };
  const survey = { found, findings: [], instances: [{ root: 'vol-root' }], members: [], hostKeys: new Map() };
  return { name: 'kv', survey: survey as unknown as ClusterSurvey, confirm: () => Promise.resolve(true) };
}

test('data is not moved during an instance refresh', async () => {
  const { group, account, cluster } = grouped();
  group.refresh = 'InProgress';
  const declined = { ...moveRequest(cluster), confirm: () => Promise.resolve(false) };
  await expect(moveRootData(account, declined)).rejects.toMatchObject({ kind: 'refused' });
});

test('a group is suspended before data is moved, and stays so if the move fails', async () => {
  const { group, account, cluster } = grouped();
  await withAdoptedLease({ ...account, holder: 'grace' }, { cluster, command: 'read' }, async () => {
    await expect(moveRootData(account, moveRequest(cluster))).rejects.toMatchObject({ exitCode: 3 });
  });
  expect([...group.suspended]).toEqual(all);
});

test('a group that would terminate an instance of its choice is not resumed', async () => {
  const { group, account, cluster } = grouped();
  await suspendGroups(account, cluster);
  group.desired = 2;
  await expect(resumeGroups(account, cluster)).rejects.toThrow('more instances than its desired capacity');
  expect([...group.suspended].toSorted()).toEqual(all);
});
