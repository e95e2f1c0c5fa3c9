import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import { serveRelease, type ReleaseFolder } from '@moult/guest-files/internal/release-folder';
import { loadDefinition } from '@moult/image-builder';
import { type LoadedDefinition, type SourceVariant, withServiceVersion } from '@moult/image-builder/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { debianConsul } from '../recipe/consul-sources.js';
import { inventory } from './testing/nothing-left.js';
import { zippedConsul } from './testing/zipped-consul.js';

const archive = 'consul_1.8.7_linux_amd64.zip';
const list = 'consul_1.8.7_SHA256SUMS';

let testbed: Testbed;
let loaded: LoadedDefinition;
let server: ReleaseFolder;
let pin: string;
let folder: string;
let cacheDir: string;

beforeAll(async () => {
  testbed = await startTestbed();
  loaded = await loadDefinition(join(import.meta.dirname, '../v3'));
  // Downloads Debian's package into the cache, unless it is there already.
  const { sources } = await bake(testbed, loaded, { mode: 'test' });
  expect(sources).toMatchObject([{ kind: 'debian', version: '1.8.7' }]);
  const zip = await zippedConsul(join(testbed.cacheDir, debianConsul.sha256));
  pin = createHash('sha256').update(zip).digest('hex');
  server = await serveRelease({ [archive]: zip }, list);
  folder = await mkdtemp(join(tmpdir(), 'release-'));
  cacheDir = join(folder, 'cache');
});

afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
  await testbed[Symbol.asyncDispose]();
});

type Source = LoadedDefinition['definition']['sources'][number];

/** The image definition with another source for Consul. */
function having(source: Omit<Source, 'name'>): LoadedDefinition {
  const sources = [{ name: 'consul', ...source }];
  const lock = { path: join(folder, 'sources.lock.json'), files: {} };
  return { ...loaded, lock, definition: { ...loaded.definition, sources } };
}

/** The definition with a pinned file on the test server as its source, and Debian's package as the fallback. */
function pinned(variant: Partial<Extract<SourceVariant, { kind: 'url' }>>): LoadedDefinition {
  const url = `${server.url}/${archive}`;
  return having({
    variants: [{ kind: 'url', version: '1.8.7', url, sha256: pin, ...variant }, debianConsul],
  });
}

test('an image downloads the requested Consul from its publisher, reports it and locks its checksum', async () => {
  const url = `${server.url}/${archive}`;
  const own = (of: string): string => of.replace('1.8.7', '2.1.0');
  const release = { version: '2.1.0', url: own(url), checksums: own(`${server.url}/${list}`) };
  const definition = withServiceVersion(having({ release, variants: [debianConsul] }), '1.8.7');
  const result = await bake(testbed, definition, { cacheDir, sourceKind: undefined });
  expect(result).toMatchObject({
    outcome: 'built',
    status: 'tested',
    sources: [{ name: 'consul', kind: 'url', version: '1.8.7', sha256: pin, from: url }],
  });
  // The image test `binary` must have run, because it confirms the version of the Consul that was unzipped.
  expect(result.tests).toContain('binary');
  expect(await readdir(cacheDir)).toEqual([pin]);
  const lock: unknown = JSON.parse(await readFile(join(folder, 'sources.lock.json'), 'utf8'));
  expect(lock).toMatchObject({ files: { [url]: { sha256: pin } } });
});

test('a checksum mismatch fails the build with both checksums, without a fallback and without creating resources', async () => {
  const before = await inventory(testbed.ec2);
  const other = 'a'.repeat(64);
  const building = bake(testbed, pinned({ sha256: other }), { cacheDir, sourceKind: undefined });
  await expect(building).rejects.toMatchObject({ kind: 'source' });
  await expect(building).rejects.toThrow(
    new RegExp(String.raw`sources\[0\]\.variants\[0\]\.sha256: ${server.url}/${archive} .*${pin}.*${other}`),
  );
  expect(await readdir(cacheDir)).toEqual([pin]);
  expect(await inventory(testbed.ec2)).toEqual(before);
});

test('an unreachable file fails the build if it is required, and otherwise the cached fallback is used and reported', async () => {
  const gone = pinned({ url: `${server.url}/gone.zip`, sha256: 'b'.repeat(64) });
  const building = bake(testbed, gone, { cacheDir, sourceKind: 'url' });
  await expect(building).rejects.toMatchObject({ kind: 'source' });
  await expect(building).rejects.toThrow(
    /sources\[0\]: .*variants\[0\]: http:\/\/127\.0\.0\.1:\d+\/\S+ .*\b404\b/,
  );
  testbed.events.length = 0;
  const result = await bake(testbed, gone, { mode: 'test', sourceKind: undefined });
  expect(result.sources).toMatchObject([{ kind: 'debian', version: '1.8.7' }]);
  expect(testbed.events).toContainEqual(expect.objectContaining({ kind: 'note', topic: 'fallback' }));
});
