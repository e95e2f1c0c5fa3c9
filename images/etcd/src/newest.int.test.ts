import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { serveRelease } from '@moult/guest-files/internal/release-folder';
import { loadDefinition } from '@moult/image-builder';
import type { BuildResult, LoadedDefinition } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { debianEtcd } from '../recipe/etcd-sources.js';
import { EtcdCluster } from './testing/cluster.js';
import { packedEtcd } from './testing/packed-etcd.js';

const version = '3.5.30';

let testbed: Testbed;
let newest: LoadedDefinition;
let images: Record<'v2' | 'v3', BuildResult>;

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
  newest = await loadDefinition(join(import.meta.dirname, '../v3'));
  const older = await loadDefinition(join(import.meta.dirname, '../v2'));
  images = { v2: await bake(testbed, older), v3: await bake(testbed, newest) };
});

afterAll(async () => {
  await testbed[Symbol.asyncDispose]();
});

test('without GitHub, image v3 has Debian’s etcd', () => {
  expect(images.v3).toMatchObject({ status: 'tested', version: 'v3' });
  expect(images.v3.sources).toMatchObject([
    { name: 'etcd', kind: 'debian', version },
    { name: 'etcdctl', kind: 'debian', version },
  ]);
});

test('a cluster upgrades from image v2 to v3 node by node and keeps its members and data', async () => {
  const options = { environment: 'test-newest', firstAddress: 60 };
  await using cluster = await EtcdCluster.create(testbed, images.v2.imageId, options);
  await cluster.healthy();
  await (await cluster.client('etcd-1')).writeKey({ key: 'moult/test', value: 'shed' });
  const ids = async (): Promise<readonly string[]> =>
    Promise.all(
      cluster.places.map(async ({ name }) => (await (await cluster.client(name)).status()).memberId),
    );
  const before = await ids();
  for (const { name } of cluster.places) {
    await cluster.replace(name, images.v3.imageId);
    await cluster.healthy();
  }
  const { versions, voters } = await cluster.healthy();
  expect({ versions, voters: voters.length }).toEqual({ versions: [version], voters: 3 });
  expect(await ids()).toEqual(before);
  for (const { name } of cluster.places) {
    const [entry] = (await (await cluster.client(name)).readKey('moult/test', 'serializable')).entries;
    expect(Buffer.from(entry?.value ?? '').toString()).toBe('shed');
  }
});

test('an image takes server and client from one upstream archive and locks its checksum', async () => {
  const { server, client } = debianEtcd[version];
  const packages = [server, client].map(({ sha256 }) => join(testbed.cacheDir, sha256));
  const archive = `etcd-v${version}-linux-amd64.tar.gz`;
  await using folder = await serveRelease({ [archive]: await packedEtcd(packages, version) }, 'SHA256SUMS');
  const own = await mkdtemp(join(tmpdir(), 'etcd-release-'));
  try {
    const url = `${folder.url}/${archive}`;
    const release = { version, url, checksums: `${folder.url}/SHA256SUMS` };
    const sources = ['etcd', 'etcdctl'].map((name) => ({ name, release, variants: [] }));
    const lock = { path: join(own, 'sources.lock.json'), files: {} };
    const definition = { ...newest.definition, sources };
    const result = await bake(
      testbed,
      { ...newest, definition, lock },
      { mode: 'test', cacheDir: join(own, 'cache'), sourceKind: undefined },
    );
    expect(result.tests).toContain('binary');
    expect(result.sources).toMatchObject([
      { name: 'etcd', kind: 'url', version, from: url },
      { name: 'etcdctl', kind: 'url', version, from: url },
    ]);
    expect(folder.asked.filter((name) => name === archive)).toHaveLength(1);
    expect(await readFile(lock.path, 'utf8')).toContain(url);
  } finally {
    await rm(own, { recursive: true, force: true });
  }
});
