import { type Breakage, breakNode } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import * as copies from '../../backup/copy-status.js';
import { createCluster, problem } from '../../testing/troubled-cluster.js';
import type { SimulatedOperator } from '../../testing/simulated-operator.js';
import { simulateAdoption } from '../../testing/simulated-adoption.js';
import { callAdopted } from '../../testing/simulated-callers.js';
import { execute } from '../execute.js';
import { statusCommand } from './index.js';
import { type JudgedStatus, judgeStatus } from './judge-status.js';

/** Creates a healthy cluster, whose production needs no backup. */
function createChecked(...options: Parameters<typeof createCluster>) {
  const cluster = createCluster(...options);
  Object.assign(cluster.operator.service.definition, { backup: undefined });
  const nodes = cluster.operator.scenario.world.nodes.map(({ name }) => name);
  return { ...cluster, nodes };
}

/** The verdict, and each finding as its severity, kind and subject. */
async function check(operator: SimulatedOperator) {
  const { verdict, findings = [] } = (await operator.run('status')).status ?? {};
  return [
    verdict,
    ...findings.map(({ severity, kind, subject }) => [severity, kind, subject ?? []].flat().join(' ')),
  ];
}

test('a healthy cluster has no finding', async () => {
  expect(await check(createChecked().operator)).toEqual(['healthy']);
});

test.each<Breakage>(['terminated', 'stopped', 'service-stopped', 'frozen'])(
  'a node that is %s is critical',
  async (how) => {
    const {
      operator,
      nodes: [, node = ''],
    } = createChecked();
    breakNode(operator.scenario, node, how);
    operator.scenario.world.time.pass(60_000);
    expect(await check(operator)).toEqual(['critical', `critical member-unhealthy ${node}`]);
  },
);

test('an adopted cluster is checked too', async () => {
  const world = await simulateAdoption();
  const readStatus = async () => (await execute(statusCommand, {}, callAdopted(world))).result;
  expect(await readStatus()).toMatchObject({ verdict: 'healthy', findings: [] });
  breakNode(world.scenario, 'kv-2', 'service-stopped');
  world.scenario.world.time.pass(60_000);
  const findings = [{ kind: 'member-unhealthy', subject: 'kv-2' }];
  expect(await readStatus()).toMatchObject({ verdict: 'critical', findings });
});

test('a cluster that this machine cannot reach is unknown, unless EC2 shows a failure', async () => {
  const {
    operator,
    nodes: [first = '', ...others],
  } = createChecked();
  for (const node of others) breakNode(operator.scenario, node, 'frozen');
  breakNode(operator.scenario, first, 'frozen');
  expect(await check(operator)).toEqual(['unknown', 'unknown cluster-unreachable']);
  breakNode(operator.scenario, first, 'terminated');
  expect(await check(operator)).toEqual([
    'critical',
    `critical member-unhealthy ${first}`,
    'unknown cluster-unreachable',
  ]);
});

test("a member that rejects Moult's login is unknown, and one with a problem is critical", async () => {
  const {
    operator,
    denied,
    running,
    nodes: [first = '', second = ''],
  } = createChecked();
  denied.add(first);
  expect(await check(operator)).toEqual(['unknown', `unknown member-unhealthy ${first}`]);
  running[second] = [problem('blocked')];
  expect(await check(operator)).toContain(`critical member-unhealthy ${second}`);
});

test("an unsafe setting and EC2's status checks are warnings", async () => {
  const { operator } = createChecked([3, 3], [{ node: 'kv', setting: 'a', value: 'b', because: 'c' }]);
  const [machine] = operator.scenario.world.cloud.machines.values();
  operator.account.impairedInstances.push(machine?.id ?? '');
  expect(await check(operator)).toEqual([
    'warning',
    'warning upgrades-refused kv',
    `warning ec2-status ${machine?.node ?? ''}`,
  ]);
});

test('production without a backup is critical', async () => {
  expect(await check(createCluster().operator)).toEqual(['critical', 'critical backup-overdue']);
});

test('a run whose process has exited is critical', async () => {
  const { operator } = createChecked();
  operator.edit({ version: '2' });
  operator.onStep = (step) => {
    if (step === 'prove') operator.interrupt();
  };
  await operator.run('apply');
  expect(await check(operator)).toContain('critical run-abandoned');
});

const created = { kind: 'created', applied: '', releases: [] } as const;
const memberOut = (subject: string) =>
  ({ kind: 'member-unhealthy', severity: 'critical', subject, message: '' }) as const;

test.each([
  [['a'], 'under-way', false, 'warning'],
  [['a', 'b'], 'under-way', false, 'critical'],
  [['a'], 'under-way', true, 'critical'],
  [['a'], 'paused', false, 'critical'],
  [[], 'paused', false, 'warning'],
  [[], 'halted', false, 'critical'],
  [[], 'under-way', false, 'healthy'],
])('%j out in a run that is %s (runner gone: %s) is %s', (out, kind, runnerGone, verdict) => {
  const judged = judgeStatus({ kind, runnerGone } as never, { findings: out.map(memberOut) });
  expect(judged.verdict).toBe(verdict);
});

const expiring = (name: string, daysLeft: number) => ({ certificates: [{ name, expires: '', daysLeft }] });
const archiving = (kind: string) => ({ archive: { problems: [{ kind, message: '' }] } as never });

const newest = { id: '', at: '', ageSeconds: 0 };
const copied = {
  damaged: [],
  hasImage: true,
  kind: 'read',
  destination: 'dr',
  newest,
  isOverdue: false,
  isArchiveReplicated: true,
} as const;

test("the check reads the second region's copies", async () => {
  vi.spyOn(copies, 'readCopyStatus').mockResolvedValue({
    kind: 'unreadable',
    destination: 'dr',
    because: '',
  });
  expect(await check(createChecked().operator)).toEqual(['unknown', 'unknown copies-unreadable dr']);
});

test.each<[JudgedStatus, string]>([
  [{ copies: copied }, 'healthy'],
  [{ copies: { ...copied, isOverdue: true } }, 'critical'],
  [{ copies: { ...copied, newest: null } }, 'warning'],
  [{ copies: { ...copied, damaged: ['20270102-030405'] } }, 'warning'],
  [{ copies: { ...copied, hasImage: false } }, 'warning'],
  [{ copies: { ...copied, isArchiveReplicated: false } }, 'warning'],
  [{ backup: null }, 'unknown'],
  [{ certificates: null }, 'unknown'],
  [{ backup: null, ...expiring('ca', 29) }, 'unknown'],
  [expiring('ca', 30), 'healthy'],
  [expiring('ca', 29), 'warning'],
  [expiring('ca', 3), 'critical'],
  [expiring('access/shop', 14), 'healthy'],
  [expiring('access/shop', 13), 'warning'],
  [archiving('archiving-fails'), 'critical'],
  [archiving('unknown'), 'unknown'],
  [archiving('base-backup-missing'), 'warning'],
  [{ unfinished: [{ kind: 'restore', message: '' }] }, 'critical'],
  [{ unfinished: [{ kind: 'settings', message: '', isStopped: true }] }, 'critical'],
  [{ unfinished: [{ kind: 'rotation', message: '' }] }, 'warning'],
])('the verdict on %j is %s', (status, verdict) => {
  expect(judgeStatus(created, status).verdict).toBe(verdict);
});
