import { S3RestoreJournal } from '@moult/aws/internal';
import { breakNode, Scenario } from '@moult/rolling-upgrade/simulator';
import type { RestoreContext } from '@moult/service';
import { expect, test } from 'vitest';
import { listClusterResources } from '../commands/destroy/cluster-resources.js';
import { recordsLocation, recordsOf } from '../provisioned/session/cluster-session.js';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { journalOf } from '../state/current-run.js';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { BackupAccount } from '../testing/backup-account.js';
import { abandonRestore, restore, createWithBackup, listIds, runBackup } from '../testing/backup-commands.js';
import { saveLocalSnapshots } from '../testing/local-snapshots.js';
import { createOnlineLoader } from '../testing/online-loader.js';
import { clusterTags } from '../testing/recorded-session.js';
import { description } from '../testing/test-session.js';
import { backUpBeforeChange } from './backup.js';
import { discardData } from './discard-volumes.js';
import { admitStep } from '../testing/run-commands.js';

const dayMs = 86_400_000;
const yes = () => Promise.resolve(true);
const newest = { id: undefined, from: undefined, confirm: yes };
const each = (step: string) => ['i-1', 'i-2', 'i-3'].map((instance) => `${step} ${instance}`);

test("a backup flushes the leader's volume, and is verified on a follower", async () => {
  const account = new BackupAccount();
  expect(await runBackup(account)).toMatchObject({ data: { kind: 'volume', node: 'consul-2', sizeGiB: 8 } });
  expect(account.steps).toEqual(['flush consul-2', 'snapshot', 'verify i-1']);
  expect([...account.snapshots.values()]).toMatchObject([{ VolumeId: 'vol-0b' }]);
  expect([...account.volumes.keys()]).toEqual(['vol-0a', 'vol-0b', 'vol-0c']);
});

test("the backup before an upgrade names the leader's image and release, not those that Terraform has applied", async () => {
  const account = new BackupAccount();
  await backUpBeforeChange(account.session, { ...description, release: 'next', imageId: 'ami-next' });
  expect(await runBackup(account, ['list'])).toMatchObject({
    backups: [{ release: 'infra-v1', imageId: description.imageId }],
  });
});

test.each<[string, (account: BackupAccount) => unknown, string]>([
  ['without a leader', (account) => (account.leader = null), 'No member is the leader'],
  [
    'if the leader changes',
    (account) => (account.onStep = (step) => step === 'snapshot' && (account.leader = 'consul-1')),
    'The leader changed',
  ],
  ['if the snapshot fails', (account) => (account.snapshotState = 'error'), '"error"'],
  ['if the snapshot is not encrypted', (account) => (account.encrypted = false), 'is not encrypted'],
  ['if it is damaged', (account) => (account.onStep = () => false), 'A script failed'],
])('no backup is stored %s', async (_, arrange, message) => {
  const account = new BackupAccount();
  arrange(account);
  await expect(runBackup(account)).rejects.toThrow(message);
  expect(await listIds(account)).toEqual([]);
  expect(account.volumes.size).toBe(3);
});

test('only a successful backup deletes expired ones, with their keys and the snapshots of failed ones', async () => {
  const account = await createWithBackup();
  const later = (days: number) => (account.now = new Date(account.now.getTime() + days * dayMs));
  later(20);
  await runBackup(account);
  const [first, second] = await listIds(account);
  later(11);
  account.onStep = () => false;
  await expect(runBackup(account)).rejects.toThrow('A script failed');
  expect(await listIds(account)).toEqual([first, second]);
  later(1);
  account.onStep = () => true;
  await runBackup(account);
  expect(await listIds(account)).toEqual([second, expect.any(String)]);
  expect([account.snapshots.size, account.parameters.size]).toEqual([2, 2]);
});

test("backup delete asks, and leaves a run's snapshots alone", async () => {
  const account = await createWithBackup();
  const [id = ''] = await listIds(account);
  const [own] = account.snapshots.values();
  account.snapshots.set('snap-run', { ...own, SnapshotId: 'snap-run', Tags: clusterTags({ plan: 'p' }) });
  await expect(runBackup(account, ['delete', id], () => Promise.resolve(false))).rejects.toMatchObject({
    kind: 'declined',
  });
  expect(await listIds(account)).toEqual([id]);
  await runBackup(account, ['delete', id]);
  expect([...account.snapshots.keys(), ...account.parameters.keys()]).toEqual(['snap-run']);
});

test.each([
  ['a lasting environment', {}, 0],
  ['a throwaway environment', { expires: '2020-01-01T00:00:00Z' }, 1],
])("a backup's snapshot in %s is not a resource of its cluster", async (_, tags, swept) => {
  const account = new BackupAccount();
  account.snapshots.set('snap-1', { SnapshotId: 'snap-1', Tags: clusterTags({ backup: 'b', ...tags }) });
  const found = async (cluster: string | null) =>
    (await listClusterResources(account.session, { environment: 'prod', cluster })).resources.filter(
      ({ kind }) => kind === 'snapshot',
    );
  expect(await found('consul')).toEqual([]);
  expect(await found(null)).toHaveLength(swept);
});

test("a restore stores the backup's secrets before a member starts, and reads them again", async () => {
  const account = await createWithBackup();
  const restoreSecrets = ({ reach }: RestoreContext) => {
    account.steps.push('secrets');
    Object.assign(reach, { forgetSecrets: () => account.steps.push('forget') });
    return Promise.resolve();
  };
  Object.assign(account.session.release.service.backup ?? {}, { restoreSecrets });
  await restore(account.session, newest);
  expect(account.steps.slice(-7)).toEqual(['load i-3', 'secrets', 'forget', ...each('start'), 'logins']);
});

test('a restore verifies, stops every member and snapshots its volume before it loads anything', async () => {
  const account = await createWithBackup();
  await restore(account.session, newest);
  const before = [...each('verify'), ...each('stop'), 'snapshot', 'snapshot', 'snapshot', ...each('stop')];
  expect(account.steps).toEqual([...before, ...each('load'), ...each('start'), 'logins']);
  expect(account.volumes.size).toBe(3);
});

test('a restore stops no member if a node cannot use it', async () => {
  const account = await createWithBackup();
  account.onStep = (step) => step !== 'verify i-3';
  await expect(restore(account.session, newest)).rejects.toMatchObject({ reasons: ['backup-incompatible'] });
  expect(account.steps.filter((step) => !step.startsWith('verify'))).toEqual([]);
  expect(await readUnfinishedRestore(recordsOf(account.session))).toBeNull();
  expect(account.volumes.size).toBe(3);
});

test('a cluster that a restore has only created is not backed up, and its backup is not deleted', async () => {
  const account = await createWithBackup();
  const { session } = account;
  const [id = ''] = await listIds(account);
  const entry = { restore: 'restore-1', backup: { environment: 'prod', id }, by: 'ada', at: '' };
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record({
    ...entry,
    stage: 'create',
  });
  const refusal = { reasons: ['restore-unfinished'] };
  await expect(runBackup(account)).rejects.toMatchObject(refusal);
  await expect(runBackup(account, ['delete', id])).rejects.toMatchObject(refusal);
  const creator = () => Promise.reject(new Error('a running cluster is not created again'));
  await restore(session, { ...newest, creator });
});

test('left-over volumes are deleted only after their snapshots, and only without instances', async () => {
  const account = new BackupAccount({ issuedSecrets: ['token'] });
  account.parameters.set('/moult/prod/consul-access/token', { Value: 'x', LastModifiedDate: account.now });
  const discard = () =>
    withClusterLease(admitStep(account.session), (leased) => discardData(leased, description, 'restore-1'));
  await expect(discard()).rejects.toMatchObject({ reasons: ['under-way'] });
  account.running = 0;
  account.snapshotState = 'error';
  await expect(discard()).rejects.toThrow('"error"');
  expect(account.volumes.size).toBe(3);
  account.snapshotState = 'completed';
  await discard();
  expect([account.volumes.size, account.snapshots.size, account.parameters.size]).toEqual([0, 6, 0]);
});

test('a cluster without instances keeps its volumes if its secrets do not fit the backup', async () => {
  const account = await createWithBackup();
  account.running = 0;
  Object.assign(account.session.release.service.backup ?? {}, { requiresLogin: yes });
  await expect(restore(account.session, newest)).rejects.toMatchObject({ reasons: ['backup-incompatible'] });
  expect(account.volumes.size).toBe(3);
});

test('an online load that is resumed takes new snapshots, because the members have served since', async () => {
  const account = await createWithBackup();
  const { session } = account;
  const [id = ''] = await listIds(account);
  await restore(session, newest);
  const journal = new S3RestoreJournal(session.clients.s3, recordsLocation(session));
  for (const entry of (await journal.read()).entries.slice(-1))
    await journal.record({ ...entry, stage: 'start' });
  Object.assign(session.release.service.backup ?? {}, { loader: createOnlineLoader() });
  await restore(session, { ...newest, id });
  expect(account.snapshots.size).toBe(7);
});

test('the snapshot of a node that was out is not offered as a copy', async () => {
  const account = await createWithBackup();
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const earlier = await scenario.mustPlan('upgrade', '2');
  breakNode(scenario, 'kv-2', 'terminated');
  scenario.world.time.pass(2 * scenario.world.profile.staleMs);
  const plan = await scenario.mustPlan('upgrade', '2');
  for (const [at, one] of [earlier, plan].entries()) {
    const entry = { seq: 0, id: 'a', at, by: 'ada', fact: { kind: 'plan-accepted', plan: one } } as const;
    await journalOf(recordsOf(account.session), `run-${String(at)}`).append(entry);
  }
  const [own] = account.snapshots.values();
  for (const node of ['kv-1', 'kv-2'])
    account.snapshots.set(node, { ...own, Tags: clusterTags({ node, plan: plan.hash }) });
  expect((await listIds(account)).slice(1)).toEqual([expect.stringMatching(/-kv-1$/)]);
  // If each node holds only a part of the data, only a restore's complete set is.
  Object.assign(account.session.release.service.backup ?? {}, { listReplicaSets: () => [] });
  for (const node of ['kv-1', 'kv-2', 'kv-3']) {
    expect(await listIds(account)).toHaveLength(1);
    account.snapshots.set(`${node}-stopped`, { ...own, Tags: clusterTags({ node, plan: 'restore-1' }) });
  }
  expect(await listIds(account)).toHaveLength(2);
});

test.each([
  ['in place', 'done', 1, false],
  ['into a new cluster that has kept its secrets', 'create', -1, false],
  ['into a cluster with new secrets', 'create', 1, true],
] as const)('a restore %s says whether applications need a new CA', async (_, stage, days, isNeeded) => {
  const account = await createWithBackup();
  const said: string[] = [];
  const session = { ...account.session, say: (line: string) => void said.push(line) };
  const [id = ''] = await listIds(account);
  const entry = { restore: 'restore-1', backup: { environment: 'prod', id }, by: 'ada', at: '', stage };
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record(entry);
  const LastModifiedDate = new Date(account.now.getTime() + days * dayMs);
  account.parameters.set('/moult/prod/consul/ca', { Value: 'x', LastModifiedDate });
  await restore(session, newest);
  expect(said.some((line) => line.endsWith('outputs --json'))).toBe(isNeeded);
});

test('a declined restore does nothing', async () => {
  const account = await createWithBackup();
  await expect(
    restore(account.session, { ...newest, confirm: () => Promise.resolve(false) }),
  ).rejects.toMatchObject({ kind: 'declined' });
  expect(account.steps).toEqual([]);
});

test('a failed load starts no member, and is resumed or abandoned', async () => {
  const account = await createWithBackup();
  account.onStep = (step) => step !== 'load i-2';
  const failure = { reasons: ['restore-unfinished'] };
  await expect(restore(account.session, newest)).rejects.toMatchObject(failure);
  account.steps.length = 0;
  await expect(restore(account.session, newest)).rejects.toMatchObject(failure);
  expect(account.steps).toEqual([...each('stop'), ...each('load')]);
  expect(account.volumes.size).toBe(6);
  await abandonRestore(account.session);
  expect(account.volumes.size).toBe(3);
});

test("an upgrade's local copy is listed, and refused once its passwords have changed", async () => {
  const loaded: string[] = [];
  const account = new BackupAccount({
    method: 'snapshot',
    passwords: ['root'],
    series: () => 'one',
    loader: createOnlineLoader(({ snapshot }) => loaded.push(String(snapshot))),
  });
  const folder = `${account.session.folder}/prod/consul`;
  const session = { ...account.session, folder };
  const at = new Date('2027-01-02T03:04:05Z');
  saveLocalSnapshots(folder, ['a1-consul-2.snap'], at);
  const id = '20270102-030405-consul-2';
  await expect(restore(session, { ...newest, id })).rejects.toMatchObject({ reasons: ['backup-not-found'] });

  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  const fact = { kind: 'plan-accepted', plan } as const;
  await journalOf(recordsOf(session), 'create').append({ seq: 0, id: 'a', at: 0, by: 'ada', fact });
  expect(await listIds({ session })).toEqual([id]);
  const password = { Value: 'x', LastModifiedDate: new Date(at.getTime() + 1_000) };
  account.parameters.set('/moult/prod/consul-access/root', password);
  await expect(restore(session, { ...newest, id })).rejects.toThrow('root has changed');
  password.LastModifiedDate = new Date(0);
  await restore(session, { ...newest, id });
  expect(loaded).toEqual(['data']);
});

test.each<[string, (account: BackupAccount) => unknown]>([
  ['No member is the primary', (account) => (account.leader = null)],
  [
    'The primary changed',
    (account) => (account.onStep = (step) => step === 'snapshot' && (account.leader = 'consul-1')),
  ],
])('a refused backup uses the service’s terms: %s', async (message, arrange) => {
  const account = new BackupAccount();
  arrange(account);
  const { release } = account.session;
  const service = { ...release.service, roleNames: { leader: 'primary', follower: 'standby' } };
  await expect(
    runBackup({ session: { ...account.session, release: { ...release, service } } }),
  ).rejects.toThrow(message);
});
