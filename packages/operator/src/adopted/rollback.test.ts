import { S3Lease } from '@moult/aws';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { consul } from '@moult/consul-probe/service';
import { observeCurrentRun, newRun } from '../state/current-run.js';
import { rollBackCluster } from '../rollout/rollback.js';
import { describeSituation } from '../rollout/status.js';
import { holderName } from '../account/stale-lease.js';
import { formatOutcome } from '../messages/outcome.js';
import { managedOf } from '../testing/adopted-scenario.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { recordedSession } from '../testing/recorded-session.js';
import type { AdoptedSession } from './adopted-session.js';
import { runRecordsOf } from './with-adopted-lease.js';

const rollbackAdopted = async (session: AdoptedSession) => rollBackCluster(await managedOf(session));

const alive = holderName('operator', new Date(0));
// The lease holder name of a dead process: its process id is above the kernel's limit of 2^22, so it cannot exist.
const killed = alive.replace(`-${String(process.pid)}-`, '-4194305-');

function consulSession(nodes: readonly object[], observation: object): AdoptedSession {
  return {
    account: { ...adoptedAccount(), clients: recordedSession({}).session.clients },
    cluster: { name: 'kv', service: 'consul', nodes },
    opened: { observationPorts: observation, rules: consul.rules.bind(consul) },
  } as unknown as AdoptedSession;
}

/** An upgrade of Consul whose journal says `running`, and whose members report a version that cannot be downgraded. */
async function runningUpgrade(holder: string | null) {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  scenario.world.service.versions.set('ami-1', '1.7.3');
  scenario.rules.versionPath = () => ({ kind: 'allowed' });
  const plan = await scenario.mustPlan('upgrade', '2');
  scenario.world.service.versions.set('ami-1', '1.8.7');
  const { service } = await scenario.observe();
  const work = consulSession(plan.nodes, { driver: { look: () => Promise.resolve(service) } });
  const records = runRecordsOf(work.account, work.cluster);
  const after = await observeCurrentRun(records);
  const { journal } = newRun({ ...work.account, hints: work.account.hints }, records, {
    intent: 'upgrade',
    release: '2',
    after,
  });
  await journal.append({ seq: 0, id: 'a/1', at: 0, by: 'a', fact: { kind: 'plan-accepted', plan } });
  const lease = new S3Lease(records.s3, { ...records.place, name: 'lease.json' }, Date.now);
  if (holder !== null) await lease.acquire(holder, 60_000);
  const status = async () => {
    const { situation, context } = await managedOf(work);
    return formatOutcome(describeSituation(situation, context));
  };
  return { work, records, status };
}

test('rollback does not overtake a live runner', async () => {
  const { work, status } = await runningUpgrade(alive);
  await expect(rollbackAdopted(work)).rejects.toMatchObject({ reasons: ['under-way'] });
  expect(await status()).toEqual([]);
});

test.each([null, killed])(
  'without a runner, rollback needs no pause and refuses before it aborts: %#',
  async (holder) => {
    const { work, records } = await runningUpgrade(holder);
    await expect(rollbackAdopted(work)).rejects.toMatchObject({ reasons: ['no-way-back'] });
    expect((await observeCurrentRun(records)).progress.phase).toEqual({ kind: 'running' });
  },
);

test('after an abort, rollback refuses to downgrade a member that wrote and then crashed', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'replace-root-volume' });
  const { world, rules } = scenario;
  rules.wayBack = () => ({ kind: 'refused', because: 'no downgrades' });
  const plan = await scenario.mustPlan('upgrade', '2');
  world.service.sickImages.add('ami-2');
  await scenario.runOnce(plan);
  world.cloud.crashingImages.add('ami-2');
  await scenario.ask('abort', 'the image is bad');
  await scenario.runOnce(null);
  const work = consulSession(plan.nodes, scenario.hands().ports);
  const records = runRecordsOf(work.account, work.cluster);
  const after = await observeCurrentRun(records);
  const { journal } = newRun({ ...work.account, hints: work.account.hints }, records, {
    intent: 'upgrade',
    release: '2',
    after,
  });
  for (const entry of await world.journal.read(0)) await journal.append(entry);
  await expect(rollbackAdopted(work)).rejects.toMatchObject({ reasons: ['no-way-back'] });
});

test('status says that a killed runner is gone, and names the next command', async () => {
  const { status } = await runningUpgrade(killed);
  expect(await status()).toEqual([
    expect.stringContaining('the process of this run has exited'),
    expect.stringMatching(/^next: .*resume/),
  ]);
});
