import { PutObjectCommand } from '@aws-sdk/client-s3';
import { expect, test, vi } from 'vitest';
import { backupCommand } from '../commands/backup/index.js';
import type { Place } from '../definition/places.js';
import { readRevokedLogins, recordLoginEvent } from '../provisioned/logins/login-journal.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { BackupAccount } from '../testing/backup-account.js';
import { createWithBackup, listIds, runBackup } from '../testing/backup-commands.js';
import { LoginCluster } from '../testing/login-cluster.js';
import { manageAccess, runCommand } from '../testing/run-commands.js';
import { SecondRegion } from '../testing/second-region.js';
import { findSource } from './choose-backup.js';
import { readCopyStatus } from './copy-status.js';
import { deleteBackups } from './stored-backups.js';

const folder = 'moult/prod/consul';
const yes = () => Promise.resolve(true);

function put({ clients }: ClusterSession, name: string, Body = ''): Promise<unknown> {
  return clients.s3.send(new PutObjectCommand({ Bucket: 'any', Key: `${folder}/${name}`, Body }));
}

test('access end copies its revocation at once', async () => {
  const cluster = new LoginCluster();
  const region = new SecondRegion(cluster);
  await cluster.issue('orders');
  await manageAccess(region.session, { does: 'end', name: 'orders' }, yes);
  expect(await readRevokedLogins(region.own, 'prod')).toEqual(['orders.1']);
});

test('access issue copies the revocation of an earlier login at once', async () => {
  const cluster = new LoginCluster();
  const region = new SecondRegion(cluster);
  const issue = cluster.access.issue.bind(cluster.access);
  vi.spyOn(cluster.access, 'issue').mockImplementation(async (context, wanted) => {
    await context.recordRevocation?.(['earlier']);
    return issue(context, wanted);
  });
  const wanted = { name: 'orders', prefix: null, days: 90 };
  await manageAccess(region.session, { does: 'issue', wanted, folder: undefined, delivery: 'result' }, yes);
  expect(await readRevokedLogins(region.own, 'prod')).toEqual(['earlier']);
});

test('revocations are copied once, and outlive the journal of the source', async () => {
  const region = new SecondRegion(new LoginCluster());
  for (const login of ['first', 'second']) {
    await put(region.session, 'logins.json', '{"version":1,"entries":[]}');
    await recordLoginEvent(region.session, { kind: 'revoked', application: 'orders', logins: [login] });
    await region.copy();
  }
  const stored = region.store.objects.get(`${folder}/logins.json`);
  await region.copy();
  expect(region.store.objects.get(`${folder}/logins.json`)).toBe(stored);
  expect(await readRevokedLogins(region.own, 'prod')).toEqual(['first', 'second']);
});

test('no backup is copied if its revocations cannot be', async () => {
  const region = new SecondRegion(await createWithBackup());
  await put(region.session, 'logins.json', '{');
  await expect(region.copy()).rejects.toMatchObject({ reasons: ['backup-not-copied'] });
  expect(region.snapshots.size).toBe(0);
});

test("the archive's key is copied, and never replaced", async () => {
  const region = new SecondRegion(new BackupAccount());
  await openBackupKeys(region.session).replace(archiveKey, 'first');
  await region.copy();
  await openBackupKeys(region.session).replace(archiveKey, 'second');
  await expect(region.copy()).rejects.toThrow('the key of an earlier archive');
  expect([...region.parameters.values()]).toMatchObject([{ Value: 'first' }]);
});

test('the status counts only complete copies, by the age of their data', async () => {
  const account = await createWithBackup();
  expect(await readCopyStatus(account.session)).toBeNull();
  const region = new SecondRegion(account);
  const read = () => readCopyStatus({ ...region.session, maxBackupAge: '26h' });
  await region.copy();
  expect(await read()).toMatchObject({ destination: 'dr', newest: null, isOverdue: true, pending: 1 });
  expect(await readCopyStatus(region.session)).toMatchObject({ isOverdue: false, isArchiveReplicated: null });
  account.now = new Date(account.now.getTime() + 26 * 3_600_000);
  await region.copy();
  expect(await read()).toMatchObject({ newest: { ageSeconds: 93_600 }, isOverdue: false, pending: 0 });
  account.now = new Date(account.now.getTime() + 1);
  expect(await read()).toMatchObject({ isOverdue: true });
});

test.each(['snapshots', 'parameters'] as const)(
  'a copy whose %s are deleted does not count',
  async (part) => {
    const region = new SecondRegion(await createWithBackup());
    await region.copy();
    await region.copy();
    region[part].clear();
    expect(await readCopyStatus({ ...region.session, maxBackupAge: '26h' })).toMatchObject({
      newest: null,
      isOverdue: true,
      damaged: await region.listIds(),
    });
  },
);

test('the status says whether the destination has the image', async () => {
  const region = new SecondRegion(new BackupAccount());
  expect(await readCopyStatus(region.session)).toMatchObject({ hasImage: true });
  const none = { Images: [] } as never;
  vi.spyOn(region.own.clients.ec2Reads, 'send').mockResolvedValue(none);
  expect(await readCopyStatus(region.session)).toMatchObject({ hasImage: false });
});

test('a copy that has outlived its original can be deleted', async () => {
  const region = new SecondRegion(await createWithBackup());
  await region.copy();
  await region.copy();
  const [id = ''] = await region.listIds();
  await deleteBackups(region.session, [id]);
  await runCommand(backupCommand, region.session, { what: ['delete', id] });
  expect([await region.listIds(), region.snapshots.size, region.parameters.size]).toEqual([[], 0, 0]);
});

test('copies that cannot be read are not reported as missing', async () => {
  const region = new SecondRegion(new BackupAccount());
  await put(region.own, 'backups/20270102-030405/manifest.json', '{');
  expect(await readCopyStatus(region.session)).toMatchObject({ kind: 'unreadable', destination: 'dr' });
});

test('the archive is replicated only with its key, its info files and its newest WAL', async () => {
  const region = new SecondRegion(new BackupAccount());
  const archive = { retentionDays: 14, baseBackupHours: 24 };
  const session = { ...region.session, release: { ...region.session.release, archive } };
  const expectReplicated = async (isArchiveReplicated: boolean) =>
    expect(await readCopyStatus(session)).toMatchObject({ isArchiveReplicated });
  const names = ['archive/a/archive.info', 'archive/a/17-1/0003/07', 'backup/a/20270102F/bundle/1'];
  await openBackupKeys(session).replace(archiveKey, 'key');
  await region.copy();
  await expectReplicated(false);
  for (const name of names) for (const one of [session, region.own]) await put(one, `archive/${name}`);
  await expectReplicated(true);
  for (const name of names) {
    region.store.objects.delete(`${folder}/archive/${name}`);
    await expectReplicated(false);
    await put(region.own, `archive/${name}`);
  }
  region.parameters.clear();
  await expectReplicated(false);
});

test('the destination lists the copies without the source', async () => {
  const account = new BackupAccount();
  const region = new SecondRegion(account);
  await runBackup(region);
  const [id] = await listIds(account);
  expect(await runCommand(backupCommand, region.own, { what: ['list'], from: 'prod' })).toMatchObject({
    label: 'prod',
    backups: [{ id }],
  });
});

test.each<[Place, string]>([
  [
    { region: 'us-east-1' },
    'prod has the region us-east-1, and dr reads only the bucket moult-dr in eu-west-1',
  ],
  [{ region: 'eu-west-1', account: '210987654321' }, 'prod has the account 210987654321'],
  [{ region: 'eu-west-1', stateBucket: 'other' }, 'prod has the stateBucket other'],
  [{}, 'prod names no region'],
  [{ backup: { copyTo: 'dr' } }, 'to which prod has not copied it'],
  [{ region: 'eu-west-1' }, 'has no'],
])('a restore from %j names the cause', async (prod, cause) => {
  const { own } = new SecondRegion(new BackupAccount());
  const places = new Map([
    ['prod', prod],
    ['dr', { region: 'eu-west-1' }],
  ]);
  const session = { ...own, account: '123456789012', places };
  await expect(findSource(session, { environment: 'prod', id: undefined })).rejects.toThrow(cause);
  const point = await findSource(session, { environment: 'prod', id: '2027-01-02T03:04:05Z' });
  await expect(point.read()).rejects.toThrow(cause);
});

test("a point in time of another region needs the archive's replica", async () => {
  const region = new SecondRegion(new BackupAccount());
  await openBackupKeys(region.session).replace(archiveKey, 'key');
  await region.copy();
  const point = await findSource(region.own, { environment: 'prod', id: '2027-01-02T03:04:05Z' });
  await expect(point.read()).rejects.toThrow('is not replicated');
  await put(region.own, 'archive/archive/a/archive.info');
  await point.read();
});
