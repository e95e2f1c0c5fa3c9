import { createHash } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import type { BuildEvent } from '../build/events.js';
import { sha256 } from '../definition/contents.js';
import { checkDefinition, type LoadedDefinition } from '../definition/load.js';
import { withServiceVersion } from '../definition/service-version.js';
import { lockName } from '../definition/source-lock.js';
import type { SourceVariant } from '../definition/source.js';
import { newPublisher, type Publisher, serveFolder, type ServedFolder } from '../testing/publisher.js';
import { obtainAll } from '../steps/obtain-all.js';
import type { ObtainedSource } from './obtain.js';
import { checksumIn } from './release.js';
import { Unreachable } from './unreachable.js';

const archive = 'tool_2.1.0_linux_amd64.zip';
const list = 'tool_2.1.0_SHA256SUMS';
const content = Buffer.from('the real archive');
const sums = `${sha256('for others')}  tool_2.1.0_darwin_amd64.zip\n${sha256(content)}  ${archive}\n`;
const debian: SourceVariant = {
  kind: 'debian',
  version: '1.8.7',
  suite: 'bullseye',
  package: 'tool',
  packageVersion: '1.8.7-1',
  architecture: 'amd64',
  sha256: sha256('the package'),
};

let publisher: Publisher;
let folder: string;
let served: ServedFolder;
let notes: string[];

beforeAll(() => {
  publisher = newPublisher();
});
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'release-'));
  await writeFile(join(folder, 'test.sh'), 'true\n');
  served = await serveFolder({ [archive]: content, [list]: sums, [`${list}.sig`]: publisher.sign(sums) });
  notes = [];
});
afterEach(async () => {
  await served[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

/** Loads a definition and redirects its upstream URLs to the test server. */
async function loaded(signed = true): Promise<LoadedDefinition> {
  const at = (name: string): string => `https://releases.example/${name}`;
  const signature = signed ? { url: at(`${list}.sig`), key: publisher.key } : undefined;
  const release = { version: '2.1.0', url: at(archive), checksums: at(list), signature };
  const input = {
    name: 'demo',
    version: 'v1',
    base: { name: 'debian-12-*', owners: ['amazon'] },
    sources: [{ name: 'tool', release, variants: [debian] }],
    tests: [{ script: 'test.sh' }],
  };
  const checked = await checkDefinition(input, { file: 'image.ts', folder });
  const here = JSON.stringify(checked.definition).replaceAll('https://releases.example', served.url);
  return { ...checked, definition: JSON.parse(here) as LoadedDefinition['definition'] };
}

async function obtained(
  definition: LoadedDefinition,
  sourceKind?: SourceVariant['kind'],
): Promise<ObtainedSource | undefined> {
  const [one] = await obtainAll(definition, {
    cacheDir: join(folder, 'cache'),
    environment: {},
    sourceKind,
    watch: (event: BuildEvent) => {
      if (event.kind === 'note') notes.push(event.text);
    },
    fetcher: async ({ kind, ...variant }) => {
      if (kind === 'debian') return Buffer.from('the package');
      const response = await fetch('url' in variant ? variant.url : '');
      if (!response.ok) throw new Unreachable(`it answers ${String(response.status)}`);
      return Buffer.from(await response.arrayBuffer());
    },
  });
  return one;
}

test('an upstream file is verified against the signed checksum list and locked', async () => {
  const one = await obtained(await loaded());
  const pinned = {
    kind: 'url',
    version: '2.1.0',
    url: `${served.url}/${archive}`,
    sha256: sha256(content),
  };
  expect(one).toMatchObject({ variant: pinned, content, passedOver: [] });
  const path = join(folder, lockName);
  expect(notes).toEqual([`locked in ${path}: ${served.url}/${archive}; commit this file`]);
  const [, signer] = /signed with ([0-9A-F]{40})"/.exec(await readFile(path, 'utf8')) ?? [];
  expect(JSON.parse(await readFile(path, 'utf8'))).toEqual({
    version: 1,
    files: {
      [`${served.url}/${archive}`]: {
        sha256: sha256(content),
        accordingTo: `${served.url}/${list}, signed with ${signer ?? 'nobody'}`,
      },
    },
  });
});

test('a locked and cached file needs no network and leaves the lock unchanged', async () => {
  await obtained(await loaded());
  notes = [];
  served.asked.length = 0;
  expect(await obtained(await loaded())).toMatchObject({ variant: { version: '2.1.0' }, content });
  expect({ asked: served.asked, notes }).toEqual({ asked: [], notes: [] });
});

// Safety rule: only files that the publisher signed enter an image, and a failed verification has no fallback.
test.each([
  ['an archive that is not the listed one', archive, 'another archive', /the definition|its publisher lists/],
  [
    'a list that was changed after it was signed',
    list,
    `${sums}\n`,
    /not a valid signature of .*SHA256SUMS by [0-9A-F]{40}/,
  ],
  ['no signature but a page', `${list}.sig`, '<html></html>', /not a valid signature of/],
])('%s fails the build', async (_what, name, text, because) => {
  served.files.set(name, text);
  const obtaining = obtained(await loaded());
  await expect(obtaining).rejects.toThrow(because);
  await expect(obtaining).rejects.toThrow(/^image\.ts of demo v1: sources\[0\]\.release.*: not used\.$/);
  expect((await readdir(folder)).sort()).toEqual(['test.sh']);
});

test('a list signed by another key fails the build', async () => {
  served.files.set(`${list}.sig`, newPublisher().sign(sums));
  await expect(obtained(await loaded())).rejects.toThrow('not a valid signature of');
});

// Safety rule: a file that the publisher has replaced must not be accepted.
test('a file that was replaced after it was locked fails the build, even with a valid signature', async () => {
  await obtained(await loaded());
  await rm(join(folder, 'cache'), { recursive: true });
  const other = `${sha256('replaced')}  ${archive}\n`;
  served.files.set(archive, 'replaced').set(list, other).set(`${list}.sig`, publisher.sign(other));
  await expect(obtained(await loaded())).rejects.toThrow(
    `has SHA-256 ${sha256('replaced')} for ${archive}, but ${sha256(content)} is locked, according to `,
  );
});

/** The output of `gpg --print-md SHA512` for `content`. */
const printedByGpg = `tool_2.1.0_linux_amd64.zip: BFDE5217 2478ED93 EA646063 535A32AF 4E7A8A4E
                            E2A7882F ECA82468 2AD9DE84 185FB6E2 1ED0DCE6
                            DFAD66B8 9DA453D6 592CBD35 82D1AFAC 81BE9ABE
                            266D67BC
`;

const listSha512 = (bytes: Buffer | string): string =>
  `${createHash('sha512').update(bytes).digest('hex')}  ${archive}\n`;

test.each([listSha512(content), printedByGpg, printedByGpg.replace(': ', ':\r\n ')])(
  'a file with a listed SHA-512 is cached and locked by its SHA-256: %#',
  async (text) => {
    served.files.set(list, text);
    expect(await obtained(await loaded(false))).toMatchObject({
      variant: { sha256: sha256(content) },
      content,
    });
    expect(await readFile(join(folder, lockName), 'utf8')).toContain(sha256(content));
    expect(await readdir(join(folder, 'cache'))).toEqual([sha256(content)]);
  },
);

test('a file with another SHA-512 than the listed one fails the build', async () => {
  served.files.set(list, printedByGpg).set(archive, 'another archive');
  await expect(obtained(await loaded(false))).rejects.toThrow(/has SHA-512 \w+, its publisher lists/);
  expect(await readdir(folder)).toEqual(['test.sh']);
});

test('a locked file that was replaced together with its SHA-512 fails the build', async () => {
  await obtained(await loaded());
  await rm(join(folder, 'cache'), { recursive: true });
  served.files.set(list, listSha512('replaced')).set(archive, 'replaced');
  await expect(obtained(await loaded(false))).rejects.toThrow(`but ${sha256(content)} is locked`);
});

test('a list without the file fails the build', async () => {
  served.files.set(list, '').set(`${list}.sig`, publisher.sign(''));
  await expect(obtained(await loaded())).rejects.toThrow(`has no SHA-256 or SHA-512 for ${archive}`);
});

test('an unsigned list is trusted on first use, and the lock records that', async () => {
  served.files.delete(`${list}.sig`);
  await obtained(await loaded(false));
  expect(await readFile(join(folder, lockName), 'utf8')).toContain(`${list}, not signed"`);
});

test('an unreachable publisher causes a fallback to the next variant, whose version is reported', async () => {
  served.files.set(list, 503);
  expect(await obtained(await loaded())).toMatchObject({ variant: debian });
  const { host } = new URL(served.url);
  expect(notes).toEqual([`tool: ${host} is unreachable, using Debian's 1.8.7 instead of 2.1.0`]);
  expect(await readdir(folder)).not.toContain(lockName);
});

test('a version that the publisher does not have is refused without a fallback', async () => {
  served.files.delete(list);
  await expect(obtained(await loaded())).rejects.toThrow(
    `image.ts of demo v1: sources[0].release: ${served.url}/${list} answers 404: its publisher has no tool 2.1.0.`,
  );
});

/** Serves the upstream files of another version. */
function serve(version: string, bytes: string): void {
  const named = (file: string): string => file.replace('2.1.0', version);
  const listed = `${sha256(bytes)}  ${named(archive)}\n`;
  served.files.set(named(archive), bytes).set(named(list), listed);
  served.files.set(`${named(list)}.sig`, publisher.sign(listed));
}

test('a requested version is added to the lock without changing other entries', async () => {
  serve('1.12.9', 'an older archive');
  await obtained(await loaded());
  const older = await obtained(withServiceVersion(await loaded(), '1.12.9'));
  expect(older).toMatchObject({ variant: { version: '1.12.9', sha256: sha256('an older archive') } });
  const { files } = JSON.parse(await readFile(join(folder, lockName), 'utf8')) as { files: object };
  expect(Object.keys(files)).toEqual(
    ['1.12.9', '2.1.0'].map((of) => `${served.url}/tool_${of}_linux_amd64.zip`),
  );
  await rm(join(folder, 'cache'), { recursive: true });
  serve('1.12.9', 'another one');
  await expect(obtained(withServiceVersion(await loaded(), '1.12.9'))).rejects.toThrow(
    'is locked, according to',
  );
});

// Safety rule: a build uses exactly the requested version or fails.
test('a requested version has no fallback to another version', async () => {
  await expect(obtained(withServiceVersion(await loaded(), '1.12.99'))).rejects.toThrow(
    'tool_1.12.99_SHA256SUMS answers 404: its publisher has no tool 1.12.99.',
  );
  served.files.set('tool_1.12.9_SHA256SUMS', 503);
  await expect(obtained(withServiceVersion(await loaded(), '1.12.9'))).rejects.toThrow(
    '"tool" is unreachable: release: ',
  );
  await expect(obtained(withServiceVersion(await loaded(), '1.12.9'), 'debian')).rejects.toThrow(
    '"tool" has no variant of kind "debian" and version 1.12.9.',
  );
  served.files.set('tool_1.8.7_SHA256SUMS', 503);
  expect(await obtained(withServiceVersion(await loaded(), '1.8.7'))).toMatchObject({ variant: debian });
});

test('the kind "url" disables fallback, and "debian" skips the publisher', async () => {
  served.files.set(list, 503);
  await expect(obtained(await loaded(), 'url')).rejects.toThrow(
    `"tool" is unreachable: release: ${served.url}/${list} answers 503.`,
  );
  served.asked.length = 0;
  expect(await obtained(await loaded(), 'debian')).toMatchObject({ variant: debian });
  expect(served.asked).toEqual([]);
});

test('an unwritable lock file is reported, and the download is still used', async () => {
  const definition = await loaded();
  const gone = { path: join(folder, 'gone', lockName), files: {} };
  expect(await obtained({ ...definition, lock: gone })).toMatchObject({ content });
  expect(notes).toEqual([expect.stringMatching(/^not locked, because .* cannot be written: ENOENT/)]);
});

test('a malformed lock file is refused with its path', async () => {
  await writeFile(join(folder, lockName), '{"version":1,"files":{"https://a.example":{"sha256":"x"}}}');
  await expect(loaded()).rejects.toThrow(
    /sources\.lock\.json: it cannot be read: files\.https:\/\/a\.example\.sha256: must be 64 hexadecimal digits\. Restore/,
  );
});

test('lists are read as sha256sum and shasum write them', () => {
  const sum = sha256('x');
  expect(checksumIn(`${sum}  a.zip\n`, 'a.zip')).toBe(sum);
  expect(checksumIn(`${sum.toUpperCase()} *./a.zip\r\n`, 'a.zip')).toBe(sum);
  expect(checksumIn(`${sum}  b-a.zip\n${sum}  a.zip.sig\n`, 'a.zip')).toBeUndefined();
  expect(checksumIn(`${sum}  a.zip\n${sha256('y')}  a.zip\n`, 'a.zip')).toBeUndefined();
});
