import { expect, test } from 'vitest';
import { controlRun } from '../rollout/control-run.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { upgradeCluster } from '../rollout/upgrade.js';
import { GroupedScenario } from '../testing/grouped-scenario.js';
import { requireUpgradable } from './strategies.js';

const adopt = () => new GroupedScenario().adopt();
const listInstances = async (cluster: GroupedScenario) =>
  (await cluster.readRecord()).nodes.map(({ instance }) => instance);

async function haltAtWrongVersion(): Promise<GroupedScenario> {
  const cluster = await adopt();
  cluster.world.service.versions.set('ami-2', '1');
  await expect(upgradeCluster(await cluster.open())).rejects.toThrow();
  return cluster;
}

test('an upgrade records the successors, and resumes every process that its owner had not suspended', async () => {
  const cluster = await adopt();
  const { group, sampler } = cluster.world;
  group.suspend(['AZRebalance']);
  await upgradeCluster(await cluster.open());
  expect([[...group.suspended], sampler.violations]).toEqual([['AZRebalance'], []]);
  expect(await listInstances(cluster)).toEqual(['i-004', 'i-005', 'i-006']);
  expect(cluster.account.lines).toContain('done: nothing is left to do.');
  const record = await cluster.readRecord();
  expect(() => requireUpgradable(cluster.account, record)).toThrow('has launched it since the adoption');
  await expect(rollBackCluster(await cluster.open({}))).rejects.toThrow('revert the launch template');
});

test('a member that the group has replaced since the last command is found again', async () => {
  const cluster = await adopt();
  const { group, time, service } = cluster.world;
  service.voters = ['kv-2', 'kv-3'];
  group.terminate('i-001');
  time.pass(30_000);
  await upgradeCluster(await cluster.open());
  expect(await listInstances(cluster)).toEqual(['i-004', 'i-005', 'i-006']);
});

test('a leader that can step down does so before its instance enters standby', async () => {
  const cluster = await adopt();
  cluster.stepDowns = [];
  Object.assign(cluster, {
    rules: { ...cluster.rules, traits: { ...cluster.rules.traits, leadership: 'election' } },
  });
  await upgradeCluster(await cluster.open());
  expect(cluster.stepDowns).toEqual(['kv-3']);
});

const reattached = { volume: 'vol-data', device: '/dev/sdf', endsWithInstance: 'no' };

const refusals: Record<string, (cluster: GroupedScenario) => unknown> = {
  'an instance refresh of kv is running': (cluster) => (cluster.refresh = 'running'),
  'it is unknown whether kv has a running instance refresh': (cluster) => (cluster.refresh = 'unknown'),
  'kv has a warm pool': ({ world }) => (world.group.blockers = ['kv has a warm pool']),
  'a server of etcd also runs on i-001': ({ machine }) => machine.servers.push('etcd'),
  'which the group does not create': ({ machine }) => machine.data.push(reattached),
  'Redundancy zones are on': (cluster) => (cluster.serviceBlockers = ['Redundancy zones are on.']),
  'the process Terminate of kv is suspended, and not by Moult': ({ world }) =>
    world.group.suspend(['Terminate']),
};

test.each(Object.entries(refusals))('an upgrade is refused before any change: %s', async (cause, arrange) => {
  const cluster = await adopt();
  arrange(cluster);
  cluster.world.time.pass(5_000);
  const suspended = [...cluster.world.group.suspended];
  await expect(upgradeCluster(await cluster.open())).rejects.toMatchObject({
    exitCode: 4,
    message: expect.stringContaining(cause) as unknown,
  });
  expect([...cluster.world.group.suspended]).toEqual(suspended);
});

test('a data volume that the template creates is no blocker, even if it outlives its instance', async () => {
  const cluster = await adopt();
  cluster.machine.data.push({ ...reattached, device: '/dev/sdb' });
  await upgradeCluster(await cluster.open());
  expect(await listInstances(cluster)).not.toContain('i-001');
});

test.each([
  [{ templateVersion: '$Latest' }, 'must be a version number'],
  [{ templateVersion: '2', image: 'ami-2' }, 'Use only one of'],
])('the options %j are refused', async (options, says) => {
  await expect((await adopt()).open(options)).rejects.toThrow(says);
});

test('a halt while Launch runs suspends it, and names every suspended process', async () => {
  const cluster = await adopt();
  const { group } = cluster.world;
  group.hasCapacity = false;
  await expect(upgradeCluster(await cluster.open())).rejects.toThrow();
  expect(group.suspended.size).toBe(8);
  expect(cluster.account.lines.join('\n')).toContain(
    `kv: ${[...group.suspended].toSorted().join(', ')}, so that`,
  );
});

test('an abort keeps the old members, says that the template is still in use, and resumes the group', async () => {
  const cluster = await haltAtWrongVersion();
  expect(await listInstances(cluster)).toContain('i-004');
  await expect(upgradeCluster(await cluster.open({ templateVersion: '3' }))).rejects.toMatchObject({
    exitCode: 4,
  });
  await expect(controlRun(await cluster.open({}), { kind: 'abort', because: 'broken' })).rejects.toThrow();
  expect(await listInstances(cluster)).toEqual(['i-001', 'i-002', 'i-003']);
  expect((await cluster.readRecord()).blockers).toBeUndefined();
  expect(cluster.world.group.suspended.size).toBe(0);
  expect(cluster.account.lines.join('\n')).toContain('kv still launches version 2');
});

test('a group is not resumed while an instance refresh waits for it', async () => {
  const cluster = await haltAtWrongVersion();
  cluster.api.refresh = 'InProgress';
  await expect(controlRun(await cluster.open({}), { kind: 'abort', because: 'broken' })).rejects.toThrow(
    'cancel-instance-refresh',
  );
  expect(cluster.world.group.suspended.size).toBe(8);
});

test('an abort that is given up prints the commands that restore the group', async () => {
  const cluster = await haltAtWrongVersion();
  cluster.world.group.desired = 4;
  cluster.world.time.pass(5_000);
  for (const because of ['first', 'second', 'third'])
    await expect(controlRun(await cluster.open({}), { kind: 'abort', because })).rejects.toThrow();
  expect(cluster.world.group.suspended.size).toBe(8);
  expect(cluster.account.lines.join('\n')).toMatch(
    /i-001 \(Standby\)[^]*--min-size 3 --desired-capacity 3[^]*resume-processes/,
  );
});
