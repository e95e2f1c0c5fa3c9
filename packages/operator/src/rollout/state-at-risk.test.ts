import { S3SettingsJournal } from '@moult/aws/internal';
import type { Plan, StateAtRisk } from '@moult/rolling-upgrade/internal';
import { breakNode } from '@moult/rolling-upgrade/simulator';
import type { ClusterSettingsSupport } from '@moult/service';
import { expect, test, vi } from 'vitest';
import * as connections from '../provisioned/engine/open-cluster.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { createUpgradedCluster } from '../testing/unfinished-operations.js';
import { refuseLoss, selectLost } from './state-at-risk.js';

const slots: readonly StateAtRisk[] = [
  { name: 'feed', says: 'The slot feed is lost.' },
  { name: 'audit', says: 'The slot audit is lost.' },
  { name: 'declared', says: 'A conversion loses it.', lostBy: 'conversion' },
];
const refused = { exitCode: 4, reasons: ['state-at-risk'] };
const accepting = '--accept-loss=feed,audit';
const acceptance = 'The loss of feed, audit is accepted';

/** Makes every observation report the slots. */
function addSlots(operator = new SimulatedOperator()): SimulatedOperator {
  const { service } = operator.scenario.world;
  const observe = service.look.bind(service);
  vi.spyOn(service, 'look').mockImplementation((nodes) => ({ ...observe(nodes), atRisk: slots }));
  return operator;
}

/** Makes every restart for a cluster setting lose the slots. With `whenPlanned`, the plan knows that already. */
function addSlotsToRestarts(operator: SimulatedOperator, whenPlanned: boolean): void {
  const support = operator.service.definition.provisioning?.clusterSettings;
  if (support === undefined) throw new Error('the service has no cluster settings');
  const [atRisk, findStep] = [slots.slice(0, 2), support.findStep.bind(support)];
  if (whenPlanned) support.plan = () => Promise.resolve({ changes: ['limit'], cautions: [], atRisk });
  support.findStep = async (...given) => {
    const step = await findStep(...given);
    return step?.node === undefined ? step : { ...step, atRisk };
  };
}

async function readSettingsJournal({ account }: SimulatedOperator): Promise<string> {
  const { s3, place } = recordsOf(account.session);
  return JSON.stringify((await new S3SettingsJournal(s3, place).read()).entries);
}

const readJournal = async (operator: SimulatedOperator) =>
  JSON.stringify((await operator.run('journal')).result);
const mayHandOver = (name: string) =>
  vi.mocked(connections.openCluster).mock.lastCall?.[0].acceptsLoss?.(name);

test.each([
  ['an upgrade', { version: '2' }],
  ['a resize', { nodes: 5 }],
])(
  '%s is refused before any change until every loss is accepted, which the journal records',
  async (_, edit) => {
    const operator = addSlots(new SimulatedOperator(3, 5));
    expect(await operator.run('plan')).toMatchObject({ exitCode: 0 });
    operator.edit(edit);
    const readStored = () =>
      [...operator.account.store.objects].filter(([key]) => !key.endsWith('lease.json'));
    const stored = readStored();
    for (const line of ['plan', 'apply', 'apply --accept-loss=feed'])
      expect(await operator.run(line), line).toMatchObject(refused);
    expect([[...operator.scenario.world.effects], readStored()]).toEqual([[], stored]);

    expect(await operator.run(`apply ${accepting}`)).toMatchObject({ exitCode: 0 });
    expect(await readJournal(operator)).toContain(acceptance);
    expect([mayHandOver('feed'), mayHandOver('declared')]).toEqual([true, false]);
  },
);

test('resume lets a stopped upgrade hand over despite a loss, which the journal records', async () => {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  operator.checks = { approval: 'canary' };
  expect(await operator.run('apply')).toMatchObject({ exitCode: 3 });
  expect(mayHandOver('feed')).toBe(false);
  expect(await operator.run(`resume ${accepting}`)).toMatchObject({ exitCode: 0 });
  expect([mayHandOver('feed'), await readJournal(operator)]).toEqual([
    true,
    expect.stringContaining(acceptance),
  ]);
});

test('a rotation is refused before it writes a secret', async () => {
  const operator = addSlots();
  expect(await operator.run('renew-certificates')).toMatchObject(refused);
  expect((await operator.run('status')).status?.unfinished).toEqual([]);
  expect(await operator.run(`renew-certificates --renew ${accepting}`)).toMatchObject({ exitCode: 0 });
});

test.each(['repair', 'apply', 'replace kv-2', 'rollback'])(
  '%s of a cluster with a failed node is not refused',
  async (line) => {
    const operator = addSlots(await createUpgradedCluster());
    breakNode(operator.scenario, 'kv-2', 'terminated');
    expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
    expect(mayHandOver('declared')).toBe(true);
  },
);

test('only a conversion loses the state that survives other changes', () => {
  const plan = { intent: 'upgrade', forms: 'no', moves: [], skipped: [] } as unknown as Plan;
  expect(selectLost(slots, plan)).toEqual([]);
  expect(selectLost(slots, { ...plan, conversion: { way: 'forth', from: '1' } })).toEqual(slots);
});

test('a conversion is refused even if its loss is accepted, because it would halt half-way', () => {
  expect(() => refuseLoss(slots, ['feed', 'audit', 'declared'])).toThrow(/^A conversion loses it\.$/);
});

test('a switchover is refused until the loss is accepted, which the journal records', async () => {
  const operator = addSlots();
  const { scenario, service } = operator;
  const driver = vi
    .spyOn(service.definition, 'driver')
    .mockImplementation(() => scenario.hands().ports.driver);
  const rules = { ...scenario.rules, traits: { ...scenario.rules.traits, leadership: 'transfer' as const } };
  vi.spyOn(service.definition, 'rules').mockReturnValue(rules);
  const { leader } = scenario.world.service;
  expect(await operator.run('switchover')).toMatchObject(refused);
  expect(scenario.world.service.leader).toBe(leader);

  expect(await operator.run(`switchover ${accepting}`)).toMatchObject({ exitCode: 0 });
  expect(['feed', 'declared'].map((name) => driver.mock.lastCall?.[0].acceptsLoss?.(name))).toEqual([
    true,
    false,
  ]);
  expect(await readSettingsJournal(operator)).toContain(acceptance);
  expect((await operator.run('status')).status?.unfinished).toEqual([]);
});

test.each([
  ['when it is planned', true, []],
  ['before the restart, if the slot is new', false, ['store']],
])('a cluster setting that loses a slot is refused %s', async (_, whenPlanned, steps) => {
  const operator = new SimulatedOperator();
  addSlotsToRestarts(operator, whenPlanned);
  operator.edit({ clusterSettings: { limit: 2 } });
  expect(await operator.run('apply')).toMatchObject(refused);
  expect(operator.service.steps).toEqual(steps);
  expect(await operator.run(`apply ${accepting}`)).toMatchObject({ exitCode: 0 });
  expect(await readSettingsJournal(operator)).toContain(acceptance);
});

test('the restarts of a rollback only warn', async () => {
  const operator = new SimulatedOperator();
  for (const limit of [2, 3]) {
    operator.edit({ clusterSettings: { limit } });
    await operator.run('apply');
  }
  addSlotsToRestarts(operator, true);
  expect(await operator.run('rollback')).toMatchObject({
    exitCode: 0,
    said: expect.stringContaining('The slot feed is lost.') as string,
  });
});

test('a rollback to a definition that has dropped a slot keeps its successor', async () => {
  const operator = new SimulatedOperator();
  for (const feed of [false as const, { database: 'shop' }]) {
    operator.edit({ clusterSettings: { limit: 1 }, logicalSlots: { feed, audit: { database: 'shop' } } });
    await operator.run('apply');
  }
  const findStep = vi.spyOn(
    operator.service.definition.provisioning?.clusterSettings as ClusterSettingsSupport,
    'findStep',
  );
  expect(await operator.run('rollback')).toMatchObject({ exitCode: 0 });
  expect(findStep.mock.lastCall?.[1]).toEqual({ limit: 1, logicalSlots: { audit: { database: 'shop' } } });
});
