import { S3SettingsJournal } from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { observeCurrentRun } from '../state/current-run.js';
import { planRollout, upgradeRequest } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { adoptable } from '../testing/adopted-account.js';
import { type AdoptedScenario, adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { adoptedTarget } from './adopted-target.js';
import { runRecordsOf } from './with-adopted-lease.js';
import { runCommand } from '../testing/run-commands.js';
import { switchoverCommand } from '../commands/switchover/index.js';
import * as connections from './open-adopted.js';

const refused = { exitCode: 4, reasons: ['state-at-risk'] };
const acceptance = 'The loss of feed is accepted';

/** An adopted cluster whose observations report a slot at risk. */
async function createCluster(): Promise<AdoptedScenario> {
  const adopted = await adoptedScenario('');
  const { service } = adopted.scenario.world;
  const observe = service.look.bind(service);
  const atRisk = [{ name: 'feed', says: 'The slot feed is lost.' }];
  vi.spyOn(service, 'look').mockImplementation((nodes) => ({ ...observe(nodes), atRisk }));
  return adopted;
}

test('an upgrade of an adopted cluster is refused until the loss is accepted, which the journal records', async () => {
  const { scenario, session } = await createCluster();
  const target = adoptedTarget(session, await scenario.mustPlan('upgrade', '2'));
  await expect(
    planRollout(target, upgradeRequest((await managedOf(session)).forCommand('upgrade'))),
  ).rejects.toMatchObject(refused);

  const cluster = (await managedOf(session, { acceptLoss: ['feed'] })).forCommand('upgrade');
  const planned = await planRollout(target, upgradeRequest(cluster));
  if (planned.kind !== 'planned') throw new Error('nothing was planned');
  const ports = vi.spyOn(session.opened, 'ports');
  const deployment = await cluster.resume({} as never);
  await startRun(cluster, { target: { ...target, deployment }, planned, last: cluster.last });
  expect((await observeCurrentRun(cluster.records)).progress.plan?.cautions.join()).toContain(acceptance);
  expect(['feed', 'other'].map((name) => ports.mock.lastCall?.[3]?.(name))).toEqual([true, false]);
});

test('a switchover of an adopted cluster is refused until the loss is accepted, which is recorded', async () => {
  const { scenario, session } = await createCluster();
  const rules = { ...scenario.rules, traits: { ...scenario.rules.traits, leadership: 'transfer' as const } };
  const service = { ...adoptable.etcd, rules: () => rules, driver: () => scenario.hands().ports.driver };
  const account = { ...session.account, services: [{ name: 'etcd', load: () => Promise.resolve(service) }] };
  const connection = { nodes: session.cluster.nodes.map(({ name }) => name) };
  const opened = { ...session.opened, connection, [Symbol.asyncDispose]: () => Promise.resolve() };
  const spy = vi.spyOn(connections, 'openAdopted').mockResolvedValue(opened as never);
  onTestFinished(() => spy.mockRestore());
  const { leader } = scenario.world.service;
  await expect(runCommand(switchoverCommand, { ...session, account }, {})).rejects.toMatchObject(refused);
  expect(scenario.world.service.leader).toBe(leader);

  await runCommand(switchoverCommand, { ...session, account }, { acceptLoss: ['feed'] });
  const { s3, place } = runRecordsOf(account, session.cluster);
  expect(JSON.stringify((await new S3SettingsJournal(s3, place).read()).entries)).toContain(acceptance);
});
