import { randomBytes } from 'node:crypto';
import { CreateVolumeCommand, DeleteSnapshotCommand } from '@aws-sdk/client-ec2';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import {
  type BackupManifest,
  isArchiveReplicated,
  listVolumeSnapshots,
  startSnapshot,
} from '@moult/aws/internal';
import { consulLoopback } from '@moult/consul-probe/internal';
import { LocalCloud } from '@moult/local-cloud';
import { createMemoryHost } from '@moult/local-cloud/internal';
import type { ServiceDefinition } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readObject } from '../account/read-object.js';
import { backupCommand } from '../commands/backup/index.js';
import { withProvisioned } from '../commands/open-cluster.js';
import { locateInProject } from '../locate/by-definition.js';
import { type ClusterSession, clusterId } from '../provisioned/session/cluster-session.js';
import { folderWith } from '../testing/definitions.js';
import { runCommand } from '../testing/run-commands.js';
import { createTestFrontend } from '../testing/test-frontend.js';
import { findSource } from './choose-backup.js';
import { readCopyStatus } from './copy-status.js';
import { backupsOf, deleteBackups } from './stored-backups.js';
import { timeId } from './upgrade-copies.js';

let home: LocalCloud;
let far: LocalCloud;
beforeAll(async () => {
  const options = { strict: true, host: () => Promise.resolve(createMemoryHost()) };
  home = await LocalCloud.start({ ...options, seed: 1, region: 'eu-west-2' });
  far = await LocalCloud.start({ ...options, seed: 1, region: 'us-east-2', accountOf: home });
});
afterAll(async () => {
  for (const cloud of [far, home]) await cloud[Symbol.asyncDispose]();
});

const saved = new Map([['root', 'hunter2']]);
const polling = { timeout: 30_000 };

/** Opens an environment of a definition as a command does. The cluster's name is also the method of its backups. */
async function open<Value>(
  [name, environment]: readonly ['snapshot' | 'volume', 'dr' | 'prod'],
  work: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  const service = {
    ...consulLoopback,
    backup: { ...consulLoopback.backup, method: name },
  } as ServiceDefinition;
  const invocation = {
    args: [],
    options: {},
    environment: (environment === 'prod' ? home : far).env,
    services: [{ name: 'consul', load: () => Promise.resolve(service) }],
    folder: folderWith(),
  };
  const written = {
    name,
    service: { name: 'consul', version: '1.8.7' },
    keyPair: 'operator',
    environments: { prod: { region: home.region, backup: { copyTo: 'dr' } }, dr: { region: far.region } },
  };
  const located = await locateInProject(invocation, written, environment, {});
  if (located.kind !== 'provisioned') throw new Error('The cluster is adopted.');
  return withProvisioned(located, { frontend: createTestFrontend() }, work);
}

function describeBackup(at: Date, data: BackupManifest['data']): BackupManifest {
  const facts = {
    environment: 'prod',
    service: 'consul',
    serviceVersion: '1.8.7',
    release: 'r',
    imageId: 'ami-1',
  };
  const expires = new Date(at.getTime() + 86_400_000).toISOString();
  return { ...facts, version: 1, id: timeId(at), requiresLogin: true, at: at.toISOString(), expires, data };
}

/** Copies the only backup with a skipped `backup`, and deletes the original. */
async function copyAndLose(session: ClusterSession, id: string): Promise<void> {
  expect(await readCopyStatus(session)).toMatchObject({ newest: null, isOverdue: true, pending: 1 });
  expect(await runCommand(backupCommand, session, { ifOlderThan: '20h' })).toHaveProperty('skipped');
  await deleteBackups(session, [id]);
  expect(await readCopyStatus(session)).toMatchObject({ newest: { id }, isOverdue: false, pending: 0 });
}

const findNewest = (session: ClusterSession) => findSource(session, { environment: 'prod', id: undefined });

test("a service's snapshot is read in the second region once the original is gone", async () => {
  const snapshot = randomBytes(9 * 2 ** 20);
  const manifest = describeBackup(new Date(), { kind: 'snapshot', bytes: snapshot.byteLength });
  await expect(open(['snapshot', 'dr'], findNewest)).rejects.toThrow('has not copied it');
  await open(['snapshot', 'prod'], async (session) => {
    await backupsOf(session).write({ ...manifest, later: 'kept' } as BackupManifest, { snapshot, saved });
    await copyAndLose(session, manifest.id);
  });
  await open(['snapshot', 'dr'], async (session) => {
    const content = await (await findNewest(session)).read();
    expect([snapshot.equals(content.snapshot), content.saved]).toEqual([true, saved]);
    const key = `moult/prod/snapshot/backups/${manifest.id}/manifest.json`;
    expect(await readObject(session.clients.s3, session.stateBucket, key)).toContain('"later":"kept"');
  });
});

test('an EBS snapshot becomes a volume in the second region once the original is gone', async () => {
  const at = new Date();
  await open(['volume', 'prod'], async (session) => {
    const { ec2 } = session.clients;
    const site = { ...clusterId(session), nodes: [], tags: { team: 'payments' } };
    const request = { AvailabilityZone: `${home.region}a`, Size: 1, Encrypted: true };
    const { VolumeId: volume = '' } = await ec2.send(new CreateVolumeCommand(request));
    const start = () =>
      startSnapshot(ec2, site, { volume, node: 'n-1', tags: { 'moult:backup': timeId(at) } });
    await expect.poll(start, polling).toMatch(/^snap-/);
    await expect.poll(() => listVolumeSnapshots(ec2, site), polling).toMatchObject([{ state: 'completed' }]);
    const [{ id: snapshot } = { id: '' }] = await listVolumeSnapshots(ec2, site);
    const manifest = describeBackup(at, { kind: 'volume', snapshot, sizeGiB: 1, node: 'n-1' });
    await backupsOf(session).write(manifest, { snapshot: new Uint8Array(), saved });
    await copyAndLose(session, manifest.id);
    await expect(ec2.send(new DeleteSnapshotCommand({ SnapshotId: snapshot }))).rejects.toThrow(
      'does not exist',
    );
  });
  await open(['volume', 'dr'], async (session) => {
    const { ec2 } = session.clients;
    // The cleanup of the destination's own backups must spare the copies.
    await deleteBackups(session, []);
    const { data } = (await findNewest(session)).manifest;
    const SnapshotId = data.kind === 'volume' ? data.snapshot : '';
    expect(await listVolumeSnapshots(ec2, { environment: 'prod', cluster: 'volume' })).toMatchObject([
      { id: SnapshotId, encrypted: true, tags: { team: 'payments' } },
    ]);
    await ec2.send(new CreateVolumeCommand({ AvailabilityZone: `${far.region}a`, SnapshotId }));
  });
  expect(far.calls().filter(({ action }) => action === 'CopySnapshot')).toMatchObject([
    { parameters: { PresignedUrl: '(redacted)' } },
  ]);
});

test('a WAL file may take 15 minutes to reach the replica', () =>
  open(['volume', 'prod'], (prod) =>
    open(['volume', 'dr'], async (dr) => {
      const bucketOf = ({ clients, stateBucket }: ClusterSession) => ({
        s3: clients.s3,
        bucket: stateBucket,
      });
      const put = ({ clients, stateBucket: Bucket }: ClusterSession, name: string) =>
        clients.s3.send(new PutObjectCommand({ Bucket, Key: `wal/archive/a/17-1/0001/${name}`, Body: name }));
      await Promise.all([put(prod, '01'), put(dr, '01'), put(prod, '02')]);
      const buckets = { source: bucketOf(prod), replica: bucketOf(dr) };
      expect(await isArchiveReplicated(buckets, 'wal/', Date.now())).toBe(true);
      expect(await isArchiveReplicated(buckets, 'wal/', Date.now() + 16 * 60_000)).toBe(false);
    }),
  ));
