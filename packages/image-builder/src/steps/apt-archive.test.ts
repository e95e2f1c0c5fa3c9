import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { checkDefinition } from '../definition/load.js';
import { readLock } from '../definition/source-lock.js';
import type { Source } from '../definition/source.js';
import { fetchUrl } from '../sources/fetch-url.js';
import { newPublisher, serveFolder, type ServedFolder } from '../testing/publisher.js';
import { obtainAll } from './obtain-all.js';

const publisher = newPublisher();
const inRelease = 'dists/stable/InRelease';
const index = 'main/binary-amd64/Packages';
const builds = [
  'db_17.1-1',
  'db_17.10-1.x+10',
  'db_17.10-1.x+2',
  'db_17.9-1',
  'db_18~beta1-1',
  'db-lib_3.0-1',
];
let served: ServedFolder;
let folder: string;

/** Serves a signed apt repository. The content of each package is its name with its version. */
function publish(names: readonly string[], suffix = '', signer = publisher): void {
  const stanzas = names.map((name) => {
    served.files.set(`pool/${encodeURIComponent(name)}_amd64.deb`, name);
    return `Package: ${name.replace('_', '\nVersion: ')}\nFilename: pool/${name}_amd64.deb\nSHA256: ${sha256(name)}\n`;
  });
  const content = suffix === '' ? stanzas.join('\n') : gzipSync(stanzas.join('\n'));
  served.files.set(`dists/stable/${index}${suffix}`, content);
  served.files.set(
    inRelease,
    signer.clearSign(`Suite: stable\nSHA256:\n ${sha256(content)} ${content.length} ${index}${suffix}`),
  );
}

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'apt-archive-'));
  served = await serveFolder({ fallback: 'fallback' });
  publish(builds);
});
afterEach(async () => {
  await served[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

/** Obtains `db` and its library with an empty cache, and returns their contents. The fallback is Debian's 17.10. */
async function obtainVersion(
  version?: string,
  { substitute = false, below }: { substitute?: boolean; below?: string } = {},
): Promise<string[]> {
  const place = { suite: 'stable', architecture: 'amd64', package: 'db' };
  const archive = {
    ...place,
    url: served.url.replace('http', 'https'),
    mirrorVariable: 'MIRROR',
    key: publisher.key,
  };
  const fallback = {
    ...place,
    kind: 'debian',
    version: '17.10',
    packageVersion: '17.10-1',
    sha256: sha256('fallback'),
  } as const;
  const sources: Source[] = [
    { name: 'db', archive: { ...archive, version, below }, variants: [fallback] },
    { name: 'lib', follows: 'db', archive: { ...archive, package: 'db-lib' }, variants: [] },
  ];
  const loaded = await checkDefinition(
    { name: 'db', version: 'v1', base: { name: 'any', owners: ['self'] }, sources, tests: [{ script: 't' }] },
    { file: 'test', folder, contents: new Map([['t', Buffer.from('true')]]) },
  );
  const obtained = await obtainAll(
    { ...loaded, exactly: substitute ? undefined : version },
    {
      cacheDir: await mkdtemp(join(folder, 'cache-')),
      environment: { MIRROR: `${served.url}/` },
      fetcher: (variant) => fetchUrl(variant.kind === 'url' ? variant : { url: `${served.url}/fallback` }),
      watch: () => undefined,
    },
  );
  return obtained.map(({ content }) => content.toString());
}

test.each([
  ['17.1', 'db_17.1-1'],
  ['17.9', 'db_17.9-1'],
  ['17', 'db_17.10-1.x+10'],
  [undefined, 'db_17.10-1.x+10'],
])('version %s selects %s, with one download of the index', async (version, build) => {
  expect(await obtainVersion(version)).toEqual([build, 'db-lib_3.0-1']);
  expect(served.asked.filter((path) => path.endsWith(index))).toHaveLength(1);
});

test('an upper bound excludes later releases, even a locked one', async () => {
  await obtainVersion('17');
  expect(await obtainVersion('17', { below: '17.10' })).toContain('db_17.9-1');
});

test('a compressed index is read', async () => {
  publish([...builds, 'db_17.11-1'], '.gz');
  expect(await obtainVersion('17.11')).toContain('db_17.11-1');
});

test("locked packages keep the publisher's URL, and stay until the version changes", async () => {
  const first = await obtainVersion('17.10');
  expect(Object.keys((await readLock(folder)).files)).toContain(
    `${served.url.replace('http', 'https')}/pool/db_17.10-1.x%2B10_amd64.deb#stable/amd64/db=17.10`,
  );
  publish([...builds, 'db_17.10-2', 'db_17.11-1', 'db-lib_3.1-1']);
  expect(await obtainVersion('17.10')).toEqual(first);
  expect(await obtainVersion('17.11')).toEqual(['db_17.11-1', 'db-lib_3.1-1']);
});

test('an unknown version is refused with the available ones, also in a rehearsal', async () => {
  await expect(obtainVersion('17.99', { substitute: true })).rejects.toThrow('versions: 17.1, 17.9, 17.10.');
});

test('an index that another key signed is refused', async () => {
  publish(builds, '', newPublisher());
  await expect(obtainVersion('17.10')).rejects.toThrow('InRelease has no valid signature');
});

test('a changed index is refused, even if unsigned text lists it', async () => {
  served.files.set(`dists/stable/${index}`, 'changed');
  served.files.set(inRelease, `${String(served.files.get(inRelease))}\n ${sha256('changed')} 7 ${index}\n`);
  await expect(obtainVersion('17.10')).rejects.toThrow('does not match its checksum');
});

test('a changed package is refused and not locked', async () => {
  served.files.set('pool/db_17.9-1_amd64.deb', 'changed');
  await expect(obtainVersion('17.9')).rejects.toThrow('its publisher lists');
  expect((await readLock(folder)).files).toEqual({});
});

test('during an outage only a rehearsal falls back to another version', async () => {
  served.files.set(inRelease, 503);
  expect(await obtainVersion('17.10')).toEqual(['fallback']);
  expect(await obtainVersion('17.1', { substitute: true })).toEqual(['fallback']);
  await expect(obtainVersion('17.1')).rejects.toThrow('is unreachable');
});

test('a locked package has no fallback', async () => {
  await obtainVersion('17.10');
  served.files.clear();
  await expect(obtainVersion('17.10')).rejects.toThrow('the locked "db" is unreachable');
});
