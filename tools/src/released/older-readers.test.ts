// @module-tag programs
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { S3Client } from '@aws-sdk/client-s3';
import * as aws from '@moult/aws';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { fixture, root } from './baseline.js';
import { checkOut } from './checkout.js';
import { storedObjects } from './stored.js';

/** The last released commit, which knows neither the purpose of a run nor the journal of cluster settings. */
const commit = '5c8f9523';

/** The modules that read and write records. Those of the operator are internal, so both commits are loaded by path. */
const sharedModules = [
  'operator/src/defined/deployment-record',
  'operator/src/definition/lock-file',
  'operator/src/adopted/cluster/record',
  'operator/src/adopted/cluster/root-history',
  'image-builder/src/definition/source-lock',
];

type Call = (name: string, ...parameters: readonly unknown[]) => Promise<unknown>;

/** Loads modules below `packages`, and returns a function that calls one of their exports. */
async function loadFunctions(folder: string, modules: readonly string[]): Promise<Call> {
  const exported = new Map<string, (...parameters: readonly unknown[]) => Promise<unknown>>();
  for (const path of modules) {
    const loaded = (await import(join(folder, 'packages', `${path}.ts`))) as Record<string, never>;
    for (const [name, value] of Object.entries(loaded)) exported.set(name, value);
  }
  return (name, ...parameters) =>
    (exported.get(name) ?? expect.unreachable(`${name} is missing`))(...parameters);
}

let callOlder: Call;
let callToday: Call;
let olderAws: typeof aws;

// The first checkout may have to install the commit's dependencies.
beforeAll(async () => {
  const { folder } = await checkOut(root, commit);
  olderAws = (await import(join(folder, 'packages/aws/src/index.ts'))) as typeof aws;
  callOlder = await loadFunctions(folder, [...sharedModules, 'operator/src/provisioned/stack/secrets-note']);
  callToday = await loadFunctions(root, [...sharedModules, 'operator/src/operations/secrets-note']);
}, 900_000);

const place = { bucket: 'state', prefix: 'moult/dev/etcd/' };

/** A writable copy of the state bucket that the released commit left for a defined and an adopted cluster. */
async function createBucket(): Promise<{ readonly s3: S3Client; readonly place: typeof place }> {
  const { MemoryS3 } = (await import(join(root, 'packages/aws/src/testing/memory-s3.ts'))) as {
    MemoryS3: new () => { objects: Map<string, object>; client: () => S3Client };
  };
  const store = new MemoryS3();
  const objects = { ...storedObjects(commit, 'defined-'), ...storedObjects(commit, 'adopted-') };
  for (const [key, body] of Object.entries(objects)) store.objects.set(key, { body, etag: '"1"', at: 0 });
  return { s3: store.client(), place };
}

const run = {
  run: 'next',
  intent: 'upgrade',
  release: 'v2',
  by: 'ada',
  since: '2027-01-01T00:00:00Z',
} as const;
const event = { run: null, by: 'ada', at: run.since };

test('the released commit refuses the run of a rotation until it is unguarded, also after a fence', async () => {
  const { s3 } = await createBucket();
  const [pointer, older] = [new aws.S3CurrentRun(s3, place), new olderAws.S3CurrentRun(s3, place)];
  await pointer.begin({ ...run, purpose: 'rotation' }, await pointer.read());
  await expect(older.read()).rejects.toThrow('current.json is not a valid run record');
  await pointer.fence(await pointer.read(), 'mark');
  await expect(older.read()).rejects.toThrow('current.json is not a valid run record');
  await pointer.unguard(run.run);
  expect((await older.read()).record).toEqual(run);
});

test.each(['creation', 'repair', 'resize', 'rollback', 'upgrade'] as const)(
  'the released commit reads a run with the purpose %s',
  async (purpose) => {
    const { s3 } = await createBucket();
    const pointer = new aws.S3CurrentRun(s3, place);
    await pointer.begin({ ...run, purpose }, await pointer.read());
    await pointer.fence(await pointer.read(), 'mark');
    expect((await new olderAws.S3CurrentRun(s3, place).read()).record).toEqual(run);
  },
);

test('the released commit refuses the definition only during a change of cluster settings', async () => {
  const records = await createBucket();
  const journal = new aws.S3SettingsJournal(records.s3, place);
  const before = await callOlder('readDeployment', records);
  const recordEvent = async (kind: aws.SettingsEntry['kind']): Promise<void> => {
    await journal.append({ kind, says: '', ...event }, await journal.read());
    await callToday('writeDeployment', records, await callToday('readDeployment', records));
  };
  for (const kind of ['begun', 'paused', 'aborted'] as const) {
    await recordEvent(kind);
    await expect(callOlder('readDeployment', records)).rejects.toThrow('written by a newer Moult');
  }
  await recordEvent('finished');
  expect(before).toMatchObject({ version: 1 });
  expect(await callOlder('readDeployment', records)).toEqual(before);
});

test('both commits derive the same release name from a recorded definition', async () => {
  const records = await createBucket();
  const readName = async (call: Call): Promise<unknown> =>
    call('releaseName', ((await call('readDeployment', records)) as { current: unknown }).current);
  expect(await readName(callToday)).toBe(await readName(callOlder));
});

test('the released commit reads the logs and the lease that this version writes', async () => {
  const { s3 } = await createBucket();
  const backup = { environment: 'dev', id: '20270101-000000' };
  const restore = { restore: 'r', backup, stage: 'load', mixed: true, by: 'ada', at: run.since } as const;
  await new aws.S3RestoreJournal(s3, place).record(restore);
  expect((await new olderAws.S3RestoreJournal(s3, place).read()).entries).toEqual([restore]);

  const finalization = { kind: 'begun', target: '3.6', serviceVersion: '3.6.0', ...event } as const;
  const log = new aws.S3FinalizationJournal(s3, place);
  await log.append(finalization, await log.read());
  expect((await new olderAws.S3FinalizationJournal(s3, place).read()).entries).toEqual([finalization]);

  const at = { ...place, name: 'lease.json' };
  await new aws.S3Lease(s3, at, Date.now).acquire('ada', 60_000);
  expect(await new olderAws.S3Lease(s3, at, Date.now).holder()).toBe('ada');
});

test('the released commit reads the journal of a run that this version has copied', async () => {
  const { s3 } = await createBucket();
  const { record } = await new aws.S3CurrentRun(s3, place).read();
  const locate = (name = ''): typeof place => ({ ...place, prefix: `${place.prefix}journal/${name}/` });
  const entries = await new aws.S3Journal(s3, locate(record?.run)).read(0);
  const copy = new aws.S3Journal(s3, locate('copy'));
  for (const entry of entries) await copy.append(entry);
  expect(entries).not.toEqual([]);
  expect(await new olderAws.S3Journal(s3, locate('copy')).read(0)).toEqual(entries);
});

test('the released commit reads the records of secrets and of an adopted cluster', async () => {
  const records = await createBucket();
  const { s3 } = records;
  const note = { edition: 1, stage: 'both', writing: { to: 'new' }, expired: 'restart' };
  await callToday('writeSecretsNote', records, note);
  expect(await callOlder('readSecretsNote', records)).toEqual(note);

  const cluster = { ...((await callToday('readAdopted', s3, 'state', 'kv')) as object), name: 'copy' };
  await callToday('writeAdopted', s3, 'state', cluster);
  expect(await callOlder('readAdopted', s3, 'state', 'copy')).toEqual(cluster);

  const store = { clients: { s3 }, stateBucket: 'state' };
  const root = {
    node: 'kv-1',
    instance: 'i-1',
    dataVolume: 'vol-0',
    volume: 'vol-1',
    image: null,
    hostKeys: [],
  };
  await callToday('writeRootHistory', store, 'kv', { version: 1, roots: [root] });
  expect(await callOlder('readRootHistory', store, 'kv')).toEqual({ version: 1, roots: [root] });
});

test('the released commit reads the lock files that this version writes', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-older-readers-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const [path, text] = [join(folder, 'moult.lock.json'), fixture(commit, 'moult.lock.json')];
  await writeFile(path, text);
  const pins = await callToday('readLockFile', folder);
  await callToday('writeLockFile', folder, pins);
  expect(await callOlder('readLockFile', folder)).toEqual(pins);
  expect(JSON.parse(await readFile(path, 'utf8'))).toEqual(JSON.parse(text));

  const files = { 'https://example.test/a': { sha256: 'a'.repeat(64), accordingTo: 'the publisher' } };
  await callToday('writeLock', await callToday('readLock', folder), files);
  expect(await callOlder('readLock', folder)).toMatchObject({ files });
});
