import { PutObjectCommand } from '@aws-sdk/client-s3';
import { S3RestoreJournal } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { done } from '@moult/rolling-upgrade';
import { guardFound, nothingYet, replay } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { type LoadInput, requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import { recordsLocation, recordsOf, secretsOf } from '../provisioned/session/cluster-session.js';
import { journalOf } from '../state/current-run.js';
import type { FailingAccount } from '../testing/failing-account.js';
import { clusterTags, stateKey } from '../testing/recorded-session.js';
import { createAccount, newest, positions } from '../testing/recovery-setup.js';
import { description } from '../testing/test-session.js';
import { checkCertificates } from './restore-checks.js';
import { restore } from '../testing/backup-commands.js';
import { timeId } from './upgrade-copies.js';

const recovery = { ...newest, fromSurvivor: true };
const requests = [
  ['a restore', newest],
  ['a recovery', recovery],
] as const;

function limitCredentials({ session, now }: FailingAccount, minutes: number): void {
  const expiration = new Date(now.getTime() + minutes * 60_000);
  const credentials = () => Promise.resolve({ accessKeyId: 'test', secretAccessKey: 'test', expiration });
  Object.assign(session.clients.ec2Reads.config, { credentials });
}

/** Returns what the command prints before its confirmation prompt. */
async function readPreamble({ session }: FailingAccount, request: typeof newest): Promise<string> {
  const said: string[] = [];
  const say = (line: string) => void said.push(line);
  const declined = restore({ ...session, say }, { ...request, confirm: () => Promise.resolve(false) });
  await expect(declined).rejects.toMatchObject({ kind: 'declined' });
  return said.join('\n');
}

async function expireCertificates({ session }: FailingAccount): Promise<void> {
  const provisioning = requireCapability(etcd, 'provisioning');
  Object.assign(session.release.service, { provisioning });
  const { nodes, operators } = secretsOf(session);
  await provisioning.ensureSecrets(nodes, description, 1e12, { operators, access: 'tokens' });
}

test.each(requests)('%s stops nothing with credentials that are about to expire', async (_, request) => {
  const account = await createAccount(9, null, null);
  limitCredentials(account, 14);
  await expect(restore(account.session, request)).rejects.toMatchObject({
    reasons: ['credentials-expiring'],
  });
  expect(account.steps).toEqual([]);
  limitCredentials(account, 50);
  expect(await readPreamble(account, request)).toContain('warning: the AWS credentials expire in 50 min');
});

test('a restore that has stopped the members resumes with any credentials', async () => {
  const account = await createAccount(9, 9, 9);
  const { session } = account;
  const backup = { environment: 'prod', id: timeId(account.now) };
  const entry = { restore: 'restore-1', backup, stage: 'load', by: 'ada', at: '' } as const;
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record(entry);
  limitCredentials(account, 5);
  await restore(session, newest);
});

test.each(requests)('%s stops nothing with expired certificates', async (_, request) => {
  const account = await createAccount(9, null, null);
  await expireCertificates(account);
  await expect(restore(account.session, request)).rejects.toMatchObject({
    reasons: ['certificates-expired'],
    next: 'npx infra-v1 renew-certificates',
  });
  expect(account.steps).toEqual([]);
});

test('expired certificates do not block a restore while there is no stack to renew them for', async () => {
  const account = await createAccount(9, 9, 9);
  const { session } = account;
  await expireCertificates(account);
  const Body = JSON.stringify({ version: 4, outputs: {}, resources: [] });
  await session.clients.s3.send(new PutObjectCommand({ Bucket: session.stateBucket, Key: stateKey, Body }));
  await expect(checkCertificates(session)).resolves.toBeUndefined();
});

test('a recovery estimates its downtime before it prompts', async () => {
  const account = await createAccount(9, null, null);
  expect(await readPreamble(account, recovery)).toContain('Estimated downtime: 5 min for 8.0 GiB');
});

test('a full database allows a recovery for one lost member, and no other alarm does', async () => {
  const account = await createAccount(9, 10, null);
  const { service } = account.session.release;
  const base = service.observer?.({} as never);
  let alarms = ['NOSPACE', 'CORRUPT'];
  const observe = async (nodes: readonly string[]) => {
    const seen = await base?.look(nodes);
    return {
      ...seen,
      members: seen?.members.map((one) => ({ ...one, answer: { ...one.answer, healthy: false } })),
      unsafe: alarms.map((value) => ({ node: 'consul-1', setting: 'alarm', value, because: '' })),
    };
  };
  Object.assign(service, { observer: () => ({ look: observe }) });
  await expect(restore(account.session, recovery)).rejects.toMatchObject({ reasons: ['recovery-refused'] });
  alarms = ['NOSPACE'];
  await restore(account.session, recovery);
  expect(positions(account)).toEqual([10, 10, 10]);
});

test("the restore of a run's copy undoes that run's settings, and tells the loader the time", async () => {
  const account = await createAccount(9, 9, 9);
  const { session } = account;
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const earlier = await new Scenario({ seed: 1, nodes: 5 }).mustPlan('upgrade', '2');
  const fact = { kind: 'plan-accepted', plan: earlier } as const;
  await journalOf(recordsOf(session), 'run-0').append({ seq: 0, id: 'a', at: 0, by: 'ada', fact });
  const plan = await scenario.mustPlan('upgrade', '2');
  await scenario.runOnce(plan);
  const entries = await scenario.world.journal.read(0);
  for (const entry of entries) await journalOf(recordsOf(session), 'run-1').append({ ...entry, at: 1 });
  const [own] = account.snapshots.values();
  account.snapshots.set('copy', { ...own, Tags: clusterTags({ node: 'kv-1', plan: plan.hash }) });
  const id = `${timeId(account.now)}-kv-1`;
  account.now = new Date(account.now.getTime() + 60_000);

  const [restored, times]: [unknown[], Set<unknown>] = [[], new Set()];
  const { service } = session.release;
  const driver: typeof service.driver = (input) => ({
    ...service.driver(input),
    restoreGuard: (settings) => Promise.resolve(done({ count: restored.push(settings) })),
  });
  const { loader } = Object.assign(requireCapability(service, 'backup'), { series: () => 'one' });
  Object.assign(loader, { script: ({ nowMs }: LoadInput) => `#load ${String(times.add(nowMs).size)}` });
  const release = { ...session.release, service: { ...service, driver } };
  await restore({ ...session, release }, { ...newest, id });
  expect(restored).toEqual([guardFound(replay(nothingYet, entries))]);
  expect([...times]).toEqual([account.now.getTime()]);
}, 60_000);
