import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/testbed';
import { serveRelease, type ReleaseFolder } from '@moult/guest-files/release-folder';
import {
  loadDefinition,
  type LoadedDefinition,
  type SourceVariant,
  withServiceVersion,
} from '@moult/image-builder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { debianConsul } from '../shared-1/index.js';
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
  // Gets Debian's package into the cache of verified downloads, if it is not there yet.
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

/** The definition with another Consul. */
function having(source: Omit<Source, 'name'>): LoadedDefinition {
  const sources = [{ name: 'consul', ...source }];
  const lock = { path: join(folder, 'sources.lock.json'), files: {} };
  return { ...loaded, lock, definition: { ...loaded.definition, sources } };
}

/** A file of the server that is pinned, Debian's package still behind it. */
function pinned(variant: Partial<Extract<SourceVariant, { kind: 'url' }>>): LoadedDefinition {
  const url = `${server.url}/${archive}`;
  return having({
    variants: [{ kind: 'url', version: '1.8.7', url, sha256: pin, ...variant }, debianConsul],
  });
}

test('an image takes the Consul that it is asked for from its publisher’s release, says so and is locked to it', async () => {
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
  // The image's own test has found this version in the binary that was unzipped there.
  expect(result.tests).toContain('binary');
  expect(await readdir(cacheDir)).toEqual([pin]);
  const lock: unknown = JSON.parse(await readFile(join(folder, 'sources.lock.json'), 'utf8'));
  expect(lock).toMatchObject({ files: { [url]: { sha256: pin } } });
});

test('a file that is not the pinned one ends it with both checksums; nothing else is taken and nothing made', async () => {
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

test('a file that is out of reach is refused where it must be it, and otherwise what the cache has is taken, and said', async () => {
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
