import type { BackupManifest } from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { backupCommand } from '../commands/backup/index.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { openLease, type LeaseName } from '../state/lease.js';
import * as operations from '../state/with-operation.js';
import { BackupAccount } from '../testing/backup-account.js';
import { createWithBackup, listIds, runBackup } from '../testing/backup-commands.js';
import { admitStep, runCommand } from '../testing/run-commands.js';
import { SecondRegion } from '../testing/second-region.js';
import { description } from '../testing/test-session.js';
import { backUpBeforeChange } from './backup.js';
import { copyBackups, copyWaitMs } from './copy-backups.js';
import { backupsOf, findBackup } from './stored-backups.js';

const notCopied = { reasons: ['backup-not-copied'], exitCode: 1 };

function passDays(account: BackupAccount, days: number): void {
  account.now = new Date(account.now.getTime() + days * 86_400_000);
}

async function createWithRegion(): Promise<[BackupAccount, SecondRegion]> {
  const account = await createWithBackup();
  return [account, new SecondRegion(account)];
}

test("a backup's copy has its paths, key, tags and secrets, and names the copied snapshot", async () => {
  const saved = new Map([['root', 'hunter2']]);
  const account = new BackupAccount({ secrets: () => Promise.resolve(saved) });
  const region = new SecondRegion(account);
  const original = (await runBackup(region)) as BackupManifest;
  const copy = await findBackup(region.own, { environment: 'prod', id: undefined });
  expect(copy).toEqual({ ...original, data: { ...original.data, snapshot: 'snap-copy-1' } });
  expect((await backupsOf(region.own, 'prod').read(copy)).saved).toEqual(saved);
  expect(region.parameters).toEqual(account.parameters);
  expect(account.snapshots.get('snap-1')).toMatchObject({ Tags: region.snapshots.get('snap-copy-1')?.Tags });
});

test('the backup before a change copies nothing, and a skipped backup copies it', async () => {
  const region = new SecondRegion(new BackupAccount());
  await backUpBeforeChange(region.session, description);
  expect(region.snapshots.size).toBe(0);
  expect(await runCommand(backupCommand, region.session, { ifOlderThan: '1h' })).toHaveProperty('skipped');
  expect(await region.listIds()).toHaveLength(1);
});

test('a failed backup still finishes the pending copies', async () => {
  const [account, region] = await createWithRegion();
  await region.copy();
  account.leader = null;
  await expect(runBackup(region)).rejects.toThrow('No member is the leader');
  expect(await region.listIds()).toHaveLength(1);
});

test('a copy has no manifest until each of its snapshots is complete, and keeps the others meanwhile', async () => {
  const account = new BackupAccount({ listReplicaSets: () => [] });
  await runBackup(account);
  const region = new SecondRegion(account);
  await region.copy();
  Object.assign(region.snapshots.get('snap-copy-3') ?? {}, { State: 'pending' });
  await region.copy();
  expect(await region.listIds()).toEqual([]);
  region.complete();
  await region.copy();
  expect(await findBackup(region.own, { environment: 'prod', id: undefined })).toMatchObject({
    data: { node: 'consul-1', snapshot: 'snap-copy-1' },
    volumes: { 'consul-1': 'snap-copy-1', 'consul-2': 'snap-copy-2', 'consul-3': 'snap-copy-3' },
  });
});

test('no lease is held during the wait, which ends in time without a failure', async () => {
  const [account, region] = await createWithRegion();
  region.copyState = 'pending';
  const leases: readonly LeaseName[] = ['lease.json', 'backup-lease.json', 'copy-lease.json'];
  let holders: Promise<unknown> | undefined;
  let lists = 0;
  region.onList = () => {
    // The round lists the snapshots twice.
    if ((lists += 1) < 3) return;
    holders = Promise.all(
      leases.map((name) => openLease(recordsOf(account.session), Date.now, name).holder()),
    );
    passDays(account, 1);
  };
  await copyBackups(admitStep(region.session), copyWaitMs);
  expect(await holders).toEqual([null, null, null]);
  expect(await region.listIds()).toEqual([]);
});

test('a snapshot that EC2 does not list yet is not copied again', async () => {
  const [, region] = await createWithRegion();
  let lists = 0;
  // Only the wait sees the copy at first.
  region.onList = () => (lists += 1) === 3 || lists > 5;
  await copyBackups(admitStep(region.session), copyWaitMs);
  expect([...region.snapshots.keys()]).toEqual(['snap-copy-1']);
  expect(await region.listIds()).toHaveLength(1);
});

test('the newest backup is copied first, and the older ones one at a time', async () => {
  const [account, region] = await createWithRegion();
  for (const days of [1, 1]) {
    passDays(account, days);
    await runBackup(account);
  }
  const ids = await listIds(account);
  region.copyState = 'pending';
  await region.copy();
  expect([...region.snapshots.values()].map(({ Tags }) => Tags)).toEqual([
    expect.arrayContaining([{ Key: 'moult:backup', Value: ids[2] }]),
  ]);
  region.complete();
  region.copyState = 'completed';
  await copyBackups(admitStep(region.session), copyWaitMs);
  expect(await region.listIds()).toEqual(ids);
});

test('a failed copy fails the command, and the next one repeats it', async () => {
  const [account, region] = await createWithRegion();
  passDays(account, 1);
  region.copyState = 'error';
  await expect(runBackup(region)).rejects.toMatchObject(notCopied);
  expect([(await listIds(account)).length, region.snapshots.size]).toEqual([2, 0]);
  await region.copy();
  region.copyState = 'completed';
  await copyBackups(admitStep(region.session), copyWaitMs);
  expect([(await region.listIds()).length, region.snapshots.size]).toEqual([2, 2]);
});

test('a backup that has lost its snapshot does not keep the others from being copied', async () => {
  const [account, region] = await createWithRegion();
  const older = await listIds(account);
  passDays(account, 1);
  const { data } = (await runBackup(account)) as BackupManifest;
  account.snapshots.delete(data.kind === 'volume' ? data.snapshot : '');
  await expect(copyBackups(admitStep(region.session), copyWaitMs)).rejects.toMatchObject(notCopied);
  expect(await region.listIds()).toEqual(older);
});

test("a copy stays pending while EC2's quota is used up", async () => {
  const [, region] = await createWithRegion();
  region.copyState = 'ResourceLimitExceeded';
  await copyBackups(admitStep(region.session), copyWaitMs);
  expect(region.said.join()).toMatch(/too many snapshots.*pending copies/);
});

test('copies expire by their own dates, but the newest complete one remains', async () => {
  const [account, region] = await createWithRegion();
  passDays(account, 10);
  await runBackup(region);
  const ids = await listIds(account);
  for (const id of ids) await backupsOf(account.session).delete(id);
  await region.copy();
  expect([await region.listIds(), region.snapshots.size]).toEqual([ids, 2]);
  passDays(account, 100);
  await runBackup(account);
  region.copyState = 'pending';
  await region.copy();
  expect([await region.listIds(), region.parameters.size]).toEqual([ids.slice(1), 1]);
  expect([...region.snapshots.keys()]).toEqual(['snap-copy-1', 'snap-copy-3']);
});

test('the snapshot of an abandoned copy is spared until EC2 has finished it', async () => {
  const [account, region] = await createWithRegion();
  region.copyState = 'pending';
  await region.copy();
  const [id = ''] = await listIds(account);
  await backupsOf(account.session).delete(id);
  region.store.objects.set(`moult/prod/consul/backups/${id}/secrets`, '');
  await region.copy();
  expect([region.snapshots.size, region.store.objects.size]).toEqual([1, 0]);
  region.complete();
  await region.copy();
  expect(region.snapshots.size).toBe(0);
});

test('nothing is deleted if a manifest of the destination cannot be read', async () => {
  const [account, region] = await createWithRegion();
  await copyBackups(admitStep(region.session), copyWaitMs);
  const [id = ''] = await listIds(account);
  await backupsOf(account.session).delete(id);
  region.store.objects.set(`moult/prod/consul/backups/${id}/manifest.json`, '{');
  await expect(region.copy()).rejects.toMatchObject(notCopied);
  expect([region.snapshots.size, region.parameters.size]).toEqual([1, 1]);
});

test('a command leaves the copies to another one that holds the copy lease', async () => {
  const [account, region] = await createWithRegion();
  await openLease(recordsOf(account.session), Date.now, 'copy-lease.json').acquire('grace', 60_000);
  await region.copy();
  expect(region.snapshots.size).toBe(0);
});

test('nothing is copied once the copy lease is lost', async () => {
  const [, region] = await createWithRegion();
  const held = { lost: AbortSignal.abort(), still: () => Promise.reject(new Error('grace took over')) };
  const lease = vi.spyOn(operations, 'withOperation').mockImplementation((_scope, _who, work) => work(held));
  onTestFinished(() => lease.mockRestore());
  await expect(region.copy()).rejects.toThrow('grace took over');
  expect(region.snapshots.size).toBe(0);
});

test("a destination in the source's own region is not touched", async () => {
  const account = await createWithBackup();
  const region = new SecondRegion(account, { region: 'us-east-1' });
  await expect(region.copy()).rejects.toThrow('choose one in another region');
  expect(region.snapshots.size).toBe(0);
});

test('backup delete also deletes the copy', async () => {
  const [account, region] = await createWithRegion();
  passDays(account, 1);
  await runBackup(region);
  const [first = '', second] = await listIds(account);
  await runBackup(region, ['delete', first]);
  expect([await listIds(account), await region.listIds()]).toEqual([[second], [second]]);
  expect([region.snapshots.size, region.parameters.size]).toEqual([1, 1]);
});
