import { expect, test } from 'vitest';
import { breakNode } from '../simulator/breakage.js';
import { simRules } from '../simulator/index.js';
import { Restarting, scripted } from '../test-support/restarting.js';
import { ringOf } from '../test-support/ring.js';
import { type Planned, planUpgrade } from './plan-upgrade.js';
import { printPlan } from './print.js';
import { describeRefusal } from './refusal.js';

const all = ['kv-1', 'kv-2', 'kv-3'];

function listRefusals(planned: Planned): readonly string[] {
  return planned.kind === 'refused' ? planned.refusals.map(describeRefusal) : [];
}

test('a restart takes an unhealthy member first, and the leader last', async () => {
  const cluster = new Restarting();
  breakNode(cluster, 'kv-2', 'service-stopped');
  const plan = await cluster.mustPlanFor(all);
  expect(plan.intent).toBe('restart');
  expect(plan.moves.map(({ node }) => node)).toEqual(['kv-2', 'kv-1', 'kv-3']);
});

test('the plan of a script names its digest and its limits', async () => {
  const printed = printPlan(await new Restarting(scripted).mustPlanFor(all, '2'));
  expect(printed).toContain(`sha256 ${'a'.repeat(64)}`);
  expect(printed).toContain('not immutable. It has no rollback, and never counts as rehearsed.');
});

test('checks delay a planned restart, which they cannot roll back, but not a repair', async () => {
  const cluster = new Restarting();
  const checks = [{ name: 'alarm', at: ['bake'], says: 'quiet', rollback: true }] as const;
  const planFor = async (node: string) =>
    planUpgrade({
      intent: 'restart',
      release: cluster.release('1'),
      observation: await cluster.observe(),
      rules: cluster.rules,
      only: { nodes: [node], rebuild: false },
      checks,
    });
  const planned = await planFor('kv-1');
  expect(planned.kind === 'planned' && planned.plan.checks).toEqual([
    { name: 'alarm', at: ['bake'], says: 'quiet' },
  ]);

  breakNode(cluster, 'kv-1', 'service-stopped');
  const repair = await planFor('kv-1');
  expect(repair).toMatchObject({ plan: { intent: 'heal' } });
  expect(repair).not.toHaveProperty('plan.checks');
});

test('no healthy member is restarted while another one is out', async () => {
  const cluster = new Restarting();
  breakNode(cluster, 'kv-2', 'service-stopped');
  expect(listRefusals(await cluster.planFor(['kv-1']))).toEqual([
    'No healthy node is taken down while kv-2 is out.',
  ]);
});

test.each([
  ['directory-emptied', 'its data directory is empty'],
  ['volume-deleted', 'its data volume no longer exists'],
  ['terminated', 'it has no instance with its data'],
  ['stopped', 'is stopped'],
  ['frozen', 'accepts no SSH login'],
] as const)('a node is not restarted after the fault %s', async (fault, because) => {
  const cluster = new Restarting();
  breakNode(cluster, 'kv-1', fault);
  if (fault === 'directory-emptied') breakNode(cluster, 'kv-1', 'service-stopped');
  expect(listRefusals(await cluster.planFor(['kv-1'])).join()).toMatch(
    new RegExp(`kv-1 cannot be restarted: .*${because}`),
  );
});

test.each([1, 2])('%i voters cannot spare a member', async (nodes) => {
  expect(listRefusals(await new Restarting({}, { nodes }).planFor(['kv-1']))).toContain(
    'kv-1 cannot be restarted: the other members would have no quorum.',
  );
});

test.each(['restart', 'replace-root-volume'] as const)('%s accepts four voters', async (strategy) => {
  const cluster = new Restarting({}, { nodes: 4, strategy });
  const plan = await (strategy === 'restart'
    ? cluster.mustPlan('restart', '1')
    : cluster.mustPlan('upgrade', '2'));
  expect(await cluster.runOnce(plan)).toMatchObject({ outcome: 'done' });
  expect(cluster.world.sampler.violations).toEqual([]);
});

test('a setting blocks a restart, unless it endangers only a replacement', async () => {
  const cluster = new Restarting();
  const setting = { node: 'kv-1', setting: 'leave', value: 'true', because: 'it leaves' };
  cluster.world.service.unsafe = [setting];
  expect(listRefusals(await cluster.planFor(all))).toEqual(['kv-1: leave = true is unsafe: it leaves.']);
  cluster.world.service.unsafe = [{ ...setting, endangers: 'replacement' }];
  expect(await cluster.planFor(all)).toMatchObject({ kind: 'planned' });
  expect(await cluster.plan('upgrade', cluster.release('2', { strategy: 'swap' }))).toMatchObject({
    kind: 'refused',
  });
});

test('stopped members are started without a quorum, but not rebooted', async () => {
  const [plain, rebooting] = [new Restarting(), new Restarting({ reboot: true })];
  for (const cluster of [plain, rebooting])
    for (const node of ['kv-1', 'kv-2']) breakNode(cluster, node, 'service-stopped');
  expect(listRefusals(await rebooting.planFor(['kv-1', 'kv-2'])).join()).toContain(
    'this cluster tolerates 1',
  );
  expect(await plain.runOnce(await plain.mustPlanFor(['kv-1', 'kv-2']))).toMatchObject({ outcome: 'done' });
  expect(plain.count('starts')).toEqual([1, 1, 0]);
});

test("the service's version rules apply to a named version, in both directions", async () => {
  const refused = { kind: 'refused', because: 'not that one' } as const;
  const createCluster = (canGoBack: boolean) => {
    const rules = {
      ...simRules(),
      versionPath: () => refused,
      wayBack: () => (canGoBack ? ({ kind: 'allowed' } as const) : refused),
    };
    return new Restarting(scripted, { running: '2', rules });
  };
  expect(await createCluster(true).planFor(all, '3')).toMatchObject({ kind: 'refused' });
  expect(await createCluster(false).planFor(all, '1')).toMatchObject({ kind: 'refused' });
  expect(await createCluster(true).planFor(all, '1')).toMatchObject({ kind: 'planned' });
});

test('a leaderless cluster reboots in waves, but runs a script on one node at a time', async () => {
  const listWaves = async (cluster: Restarting) =>
    (await cluster.mustPlan('restart', '1')).moves.map(({ wave }) => wave);
  expect(await listWaves(new Restarting({ reboot: true }, ringOf(6)))).toEqual([1, 2, 3, 3, 4, 4]);
  expect(new Set(await listWaves(new Restarting(scripted, ringOf(6))))).toEqual(new Set([undefined]));
});
