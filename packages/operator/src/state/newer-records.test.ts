import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcd } from '@moult/etcd-probe/service';
import { describe, expect, test } from 'vitest';
import { type AdoptedCluster, readAdopted } from '../adopted/cluster/record.js';
import { readRootHistory, writeRootHistory } from '../adopted/cluster/root-history.js';
import { withSavedRoute } from '../adopted/cluster/saved-route.js';
import { readStoredVerdict } from '../adopted/image-verdicts.js';
import { suspendGroups } from '../adopted/suspended-groups.js';
import { differences } from '../definition/differences.js';
import { lockFileName, readLockFile, writeLockFile } from '../definition/lock-file.js';
import { settingsOf } from '../definition/settings.js';
import { readSecretsNote, writeSecretsNote } from './secrets-note.js';
import { isCleanupPending } from '../provisioned/rollout/resize-cleanup.js';
import { recordsOf } from '../provisioned/session/cluster-session.js';
import { readStackState } from '../provisioned/session/stack-state.js';
import { readOwner } from '../provisioned/stack/terraform-owner.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { awsClients } from '../testing/aws-clients.js';
import { folderWith, resolved } from '../testing/definitions.js';
import { MemoryObjects } from '../testing/memory-objects.js';
import { MemoryScalingGroup } from '../testing/memory-scaling-group.js';
import { account as fakeAccount, testSession } from '../testing/test-session.js';
import { toDeployment } from '../locate/defined-release.js';
import { type DeploymentRecord, isCurrent, readDeployment, writeDeployment } from './deployment-record.js';
import { toImageRequest } from '../definition/image-definition.js';

const prefix = 'moult/_adopted/kv/';
const cluster = {
  name: 'kv',
  nodes: [{ name: 'kv-1', instance: 'i-1', group: 'kv' }],
} as unknown as AdoptedCluster;
const newerFormat = { reasons: ['newer-format'] };

/** A bucket with one object. */
function createBucket(name: string, json: unknown) {
  const store = new MemoryObjects();
  store.objects.set(prefix + name, JSON.stringify(json));
  const { cloud } = new MemoryScalingGroup('kv', ['i-1']);
  const clients = awsClients({ DescribeInstanceAttributeCommand: {} }, store);
  return {
    account: { ...adoptedAccount(store), clients, cloud },
    s3: clients.s3,
    place: { bucket: 'state', prefix },
    readJson: (): unknown => JSON.parse(store.objects.get(prefix + name) ?? ''),
  };
}

type Bucket = ReturnType<typeof createBucket>;

test.each<[string, (bucket: Bucket) => Promise<unknown>]>([
  ['definition.json', readDeployment],
  ['secrets.json', readSecretsNote],
  ['cluster.json', ({ s3 }) => readAdopted(s3, 'state', 'kv')],
  ['roots.json', ({ account }) => readRootHistory(account, 'kv')],
  ['route.json', ({ account }) => withSavedRoute(account, 'kv')],
  ['held-groups.json', ({ account }) => suspendGroups(account, cluster)],
])('a later version of %s is told from a damaged one', async (name, read) => {
  await expect(read(createBucket(name, { version: 3 }))).rejects.toMatchObject(newerFormat);
  await expect(read(createBucket(name, { version: 1 }))).rejects.toThrow(new RegExp(`${name}.* is damaged`));
});

test.each<[string, (bucket: Bucket) => Promise<unknown>]>([
  ['terraform.json', ({ s3, place }) => readOwner(s3, place)],
  ['images/ami-1.json', ({ account }) => readStoredVerdict(account, cluster, 'ami-1')],
  ['roots.json', ({ account }) => writeRootHistory(account, 'kv', { version: 1, roots: [] })],
])('only a damaged %s may be replaced, and not a later version', async (name, use) => {
  await expect(use(createBucket(name, { version: 2 }))).rejects.toMatchObject(newerFormat);
  await use(createBucket(name, { version: 1 }));
});

test('a stack whose output has an unknown value does not count as unfinished', async () => {
  const outputs = { cluster: { value: { choices: { strategy: 'surge' } } } };
  const { s3 } = createBucket('state', { version: 4, outputs, resources: [] });
  await expect(readStackState(s3, { bucket: 'state', key: `${prefix}state` })).rejects.toMatchObject(
    newerFormat,
  );
});

test('an unknown state of the cleanup after a resize does not count as done', async () => {
  const store = new MemoryObjects();
  const { session } = testSession(fakeAccount({}));
  const service = { ...etcd, resize: { ...etcd.resize, finish: () => Promise.resolve() } };
  const resized = { ...session, clients: awsClients({}, store), release: { ...session.release, service } };
  store.objects.set(`${recordsOf(resized as never).place.prefix}resize-cleanup`, 'postponed');
  await expect(isCleanupPending(resized as never)).rejects.toMatchObject(newerFormat);
});

test('secrets.json keeps its unknown keys, and loses a known one that is removed', async () => {
  const known = { edition: 1, stage: null, writing: { to: 'ca' } };
  const stored = { ...known, later: 1, writing: { to: 'ca', later: 2 } };
  const bucket = createBucket('secrets.json', { ...stored, expired: 'restart' });
  await writeSecretsNote(bucket, known);
  expect(bucket.readJson()).toEqual(stored);
  await writeSecretsNote(bucket, { ...known, writing: { to: 'keys' } });
  expect(bucket.readJson()).toEqual({ ...stored, writing: { to: 'keys' } });
});

test('roots.json keeps the unknown keys of the root volumes that remain', async () => {
  const root = {
    node: 'kv-1',
    instance: 'i-1',
    dataVolume: 'vol-0',
    volume: 'vol-1',
    image: null,
    hostKeys: [],
  };
  const other = { ...root, volume: 'vol-2' };
  const bucket = createBucket('roots.json', { version: 1, later: 1, roots: [{ ...root, later: 2 }] });
  await writeRootHistory(bucket.account, 'kv', { version: 1, roots: [other, root] });
  expect(bucket.readJson()).toEqual({ version: 1, later: 1, roots: [other, { ...root, later: 2 }] });
});

test('held-groups.json keeps the unknown keys of a group', async () => {
  const bucket = createBucket('held-groups.json', [{ name: 'kv', processes: ['Launch'], later: 1 }]);
  await suspendGroups(bucket.account, cluster);
  expect(bucket.readJson()).toMatchObject([{ name: 'kv', holder: 'test', later: 1 }]);
});

describe('the lock file', () => {
  const pin = { imageId: 'ami-00000001', account: '1', region: 'r', serviceVersion: '3', base: 'debian' };

  test('asks for an update if it has a later version', async () => {
    await expect(readLockFile(folderWith({ [lockFileName]: '{"version":2}' }))).rejects.toMatchObject(
      newerFormat,
    );
  });

  test('keeps its unknown keys, except those of a pin that is replaced or removed', async () => {
    const [later, rebuilt] = [
      { ...pin, later: 2 },
      { ...pin, imageId: 'ami-00000002' },
    ];
    const stored = { version: 1, later: 1, clusters: { kv: { a: later, b: later, c: later } } };
    const folder = folderWith({ [lockFileName]: JSON.stringify(stored) });
    await writeLockFile(folder, { kv: { a: pin, b: rebuilt } });
    expect(JSON.parse(await readFile(join(folder, lockFileName), 'utf8'))).toEqual({
      ...stored,
      clusters: { kv: { a: later, b: rebuilt } },
    });
  });
});

describe('definition.json', () => {
  const port = { port: 9100, protocol: 'tcp', from: [] } as const;
  const script = { from: 'a.sh', sha256: 'a'.repeat(64) };
  const plain = resolved('3.5.16', {
    image: { ...resolved().image, base: { name: 'debian' }, scripts: [script] },
    monitoring: { policies: [], ports: [port] },
  });
  const extended = {
    ...plain,
    later: 1,
    network: { later: 2 },
    image: { ...plain.image, base: { name: 'debian', later: 3 }, scripts: [{ ...script, later: 4 }] },
    monitoring: { policies: [], ports: [{ ...port, later: 5 }] },
  };
  const current = { definition: plain, imageId: 'ami-1' };
  const record: DeploymentRecord = { version: 1, current, previous: null, direction: 'forward' };

  async function readRecord(bucket: Bucket): Promise<DeploymentRecord> {
    return (await readDeployment(bucket)) ?? expect.unreachable();
  }

  test('keeps unknown keys through a rollback', async () => {
    const previous = { definition: extended, imageId: 'ami-0', later: 6 };
    const stored = { ...record, previous, later: 7 };
    const bucket = createBucket('definition.json', stored);
    await writeDeployment(bucket, { ...(await readRecord(bucket)), direction: 'back' });
    expect(bucket.readJson()).toEqual({ ...stored, direction: 'back' });
  });

  test('moves the unknown keys of a deployment with it, and does not take them for a change', async () => {
    const bucket = createBucket('definition.json', {
      ...record,
      current: { ...current, later: 1 },
      override: 'x',
    });
    expect(isCurrent(await readRecord(bucket), current)).toBe(true);
    const next = { ...record, current: { ...current, imageId: 'ami-2' }, previous: current };
    await writeDeployment(bucket, next);
    expect(bucket.readJson()).toEqual({ ...next, previous: { ...current, later: 1 } });
  });

  test('shows every unknown key that an apply would remove from the definition', async () => {
    const stored = await readRecord(
      createBucket('definition.json', { ...record, current: { ...current, definition: extended } }),
    );
    expect(isCurrent(stored, current)).toBe(false);
    const lines = differences(stored.current.definition, plain);
    expect(lines.filter((line) => line.includes('later'))).toHaveLength(5);
  });

  test('passes no unknown key to the settings, the stack or the image builder, which would reject it', () => {
    expect(toDeployment(extended as never, etcd, 'v1').stack).toHaveProperty('monitoringPorts', [port]);
    expect(settingsOf(extended as never, 'dev')).not.toHaveProperty('later');
    expect(toImageRequest(extended as never, '/').base).toEqual({ name: 'debian' });
  });

  test('of version 2 is read, and written as version 1', async () => {
    const bucket = createBucket('definition.json', { ...record, version: 2 });
    await writeDeployment(bucket, await readRecord(bucket));
    expect(bucket.readJson()).toEqual(record);
  });
});
