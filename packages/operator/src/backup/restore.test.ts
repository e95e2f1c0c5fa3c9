import { PutObjectCommand } from '@aws-sdk/client-s3';
import { type BackupManifest, type RestoreStage, S3RestoreJournal } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { neverInterrupted } from '../messages/interrupts.js';
import { admitSession } from '../provisioned/session/admit-session.js';
import { type ClusterSession, recordsLocation } from '../provisioned/session/cluster-session.js';
import { recordedSession } from '../testing/recorded-session.js';
import { refuseIncompatible } from './compatibility.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';
import { runCommand } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

const manifest: BackupManifest = {
  version: 1,
  id: '20270102-030405',
  environment: 'prod',
  service: 'consul',
  serviceVersion: '1.8.7',
  release: 'infra-v1',
  imageId: 'ami-1',
  requiresLogin: false,
  at: '2027-01-02T03:04:05Z',
  expires: '2027-02-01T03:04:05Z',
  data: { kind: 'snapshot', bytes: 1 },
};

const confirm = (): Promise<boolean> => Promise.reject(new Error('no prompt is expected'));
const newest = { id: undefined, from: undefined, confirm };

async function sessionAt(stage?: RestoreStage): Promise<ClusterSession> {
  const session = { ...recordedSession().session, interrupts: neverInterrupted() };
  const entry = { restore: 'restore-1', backup: { environment: 'prod', id: manifest.id }, by: 'ada', at: '' };
  if (stage !== undefined)
    await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record({ ...entry, stage });
  return session;
}

test.each<[string, Partial<BackupManifest>]>([
  ['a newer version', { serviceVersion: '1.9.0' }],
  ['another service', { service: 'etcd' }],
  ['a larger volume', { data: { kind: 'volume', snapshot: 'snap-1', sizeGiB: 9, node: 'consul-1' } }],
  ['a cluster with authentication', { requiresLogin: true }],
])('a backup of %s is refused', async (_, change) => {
  const session = await sessionAt();
  const target = { serviceVersion: '1.8.9', volumeGiB: 8, requiresLogin: false };
  refuseIncompatible(session, { manifest }, target);
  expect(() => refuseIncompatible(session, { manifest: { ...manifest, ...change } }, target)).toThrow(
    expect.objectContaining({ reasons: ['backup-incompatible'] }),
  );
});

test('the copy of an upgrade fits the next version too, and that of a rollback does not fit the older one', async () => {
  const session = await sessionAt();
  const fits = (upgradedTo: string) => () =>
    refuseIncompatible(session, { manifest, upgradedTo }, { serviceVersion: upgradedTo, volumeGiB: 8 });
  expect(fits('1.10.0')).not.toThrow();
  expect(fits('1.7.3')).toThrow('version 1.8,');
});

test('the copy of an upgrade that converts the data does not fit the next version', async () => {
  const session = await sessionAt();
  const copy = { manifest, upgradedTo: '2.0.0', needsConversion: true } as const;
  expect(() => refuseIncompatible(session, copy, { serviceVersion: '2.0.0', volumeGiB: 8 })).toThrow(
    'version 1.8,',
  );
});

test('restore refuses an incompatible backup before it prompts', async () => {
  const session = await sessionAt();
  await expect(restore(session, newest)).rejects.toMatchObject({ reasons: ['backup-not-found'] });
  const { bucket: Bucket, prefix } = recordsLocation(session);
  const Body = JSON.stringify({ ...manifest, serviceVersion: '2.0.0' });
  const Key = `${prefix}backups/${manifest.id}/manifest.json`;
  await session.clients.s3.send(new PutObjectCommand({ Bucket, Key, Body }));
  await expect(restore(session, newest)).rejects.toMatchObject({ reasons: ['backup-incompatible'] });
});

test('an unfinished restore blocks changes, backups and other restores until it is abandoned', async () => {
  const session = await sessionAt('load');
  const refusal = { reasons: ['restore-unfinished'], next: 'npx infra-v1 restore' };
  await expect(admitSession(session, 'upgrade')).rejects.toMatchObject(refusal);
  await expect(runCommand(backupCommand, session, {}, confirm)).rejects.toMatchObject(refusal);
  await expect(restore(session, { ...newest, id: '20270101-000000' })).rejects.toMatchObject(refusal);
  await admitSession(session, 'read');
  await abandonRestore(session);
  await admitSession(session, 'upgrade');
});

test('backup and restore name the capability that a service lacks', async () => {
  const session = await sessionAt();
  const { backup: _backup, ...service } = session.release.service;
  const lacking = { ...session, release: { ...session.release, service } };
  await expect(runCommand(backupCommand, lacking, {}, confirm)).rejects.toThrow('"backup"');
  await expect(restore(lacking, newest)).rejects.toThrow('"backup"');
});
