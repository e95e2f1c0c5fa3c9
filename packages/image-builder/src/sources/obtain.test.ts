import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { sha256 } from '../definition/contents.js';
import type { Source, SourceVariant } from '../definition/source.js';
import { obtain as obtainOf, type ObtainedSource, type ObtainOptions } from './obtain.js';
import { partName } from './part.js';
import { Unreachable } from './unreachable.js';

const good = Buffer.from('the real archive');
const url: SourceVariant = {
  kind: 'url',
  version: '2.0.0',
  url: 'https://releases.example/tool.zip',
  sha256: sha256(good),
};
const debian: SourceVariant = {
  kind: 'debian',
  version: '1.8.7',
  suite: 'bullseye',
  package: 'tool',
  packageVersion: '1.8.7-1',
  architecture: 'amd64',
  sha256: sha256('the package'),
};
const source: Source = { name: 'tool', variants: [url, debian] };
const definition = { name: 'demo', version: 'v1', sources: [source] };

let cacheDir: string;
beforeEach(async () => {
  cacheDir = await mkdtemp(join(tmpdir(), 'sources-'));
});
afterEach(() => rm(cacheDir, { recursive: true, force: true }));

const obtain = (options: Omit<ObtainOptions, 'cacheDir' | 'environment'>): Promise<ObtainedSource> =>
  obtainOf(definition, 0, { cacheDir, environment: {}, ...options });

const fetched = (answers: Partial<Record<SourceVariant['kind'], string>>) => (variant: SourceVariant) => {
  const answer = answers[variant.kind];
  return answer === undefined
    ? Promise.reject(new Unreachable('no server answers'))
    : Promise.resolve(Buffer.from(answer));
};

test('the first reachable variant is used and reported', async () => {
  const one = await obtain({
    fetcher: fetched({ url: 'the real archive', debian: 'the package' }),
  });
  expect(one.variant).toBe(url);
  expect(one.passedOver).toEqual([]);
});

test('an unreachable variant is skipped, and the reason is reported', async () => {
  const one = await obtain({ fetcher: fetched({ debian: 'the package' }) });
  expect(one.variant).toBe(debian);
  expect(one.passedOver).toEqual(['url: no server answers']);
});

test('a wrong checksum fails the build without trying other variants or caching the file', async () => {
  const fetcher = fetched({ url: 'somebody else’s archive', debian: 'the package' });
  const obtaining = obtain({ fetcher });
  await expect(obtaining).rejects.toThrow(
    /^image\.ts of demo v1: sources\[0\]\.variants\[0\]\.sha256: https:\/\/releases\.example\/tool\.zip has SHA-256 [0-9a-f]{64}, the definition pins [0-9a-f]{64}: not used\.$/,
  );
  expect(await readdir(cacheDir)).toEqual([]);
});

test("a generated source is cited by the user's keys, where there are any", async () => {
  const sourceKeys: ObtainOptions['sourceKeys'] = {
    origin: 'The image of demo',
    nameKey: (_, variant) => (variant?.kind === 'debian' ? `versions.${variant.version}` : undefined),
  };
  await expect(obtain({ fetcher: fetched({}), sourceKeys })).rejects.toThrow(
    'The image of demo: "tool" is unreachable: no server answers; versions.1.8.7: no server answers.',
  );
});

test('if all variants are unreachable, each is reported with its reason', async () => {
  await expect(obtain({ fetcher: fetched({}) })).rejects.toThrow(
    'image.ts of demo v1: sources[0]: "tool" is unreachable: variants[0]: no server answers; variants[1]: no server answers.',
  );
});

test('a verified download is not fetched again, and a tampered cache is', async () => {
  await obtain({ fetcher: fetched({ url: 'the real archive' }) });
  expect((await obtain({ fetcher: fetched({}) })).content).toEqual(good);
  await writeFile(join(cacheDir, url.sha256), 'tampered');
  await expect(obtain({ fetcher: fetched({}) })).rejects.toThrow('is unreachable');
});

test('two builds of one process that want the same source at once both get it', async () => {
  const both = () => obtain({ fetcher: fetched({ url: 'the real archive' }) });
  const obtained = await Promise.all([both(), both(), both()]);
  expect(obtained.map(({ content }) => content)).toEqual([good, good, good]);
  expect(await readdir(cacheDir)).toEqual([url.sha256]);
});

// A killed build leaves its partial download behind, and only its name shows that it can be removed.
test('a partial download is named after the owning process', async () => {
  await mkdir(join(cacheDir, url.sha256, 'in the way'), { recursive: true });
  await expect(obtain({ fetcher: fetched({ url: 'the real archive' }) })).rejects.toThrow(url.sha256);
  expect(await readdir(cacheDir)).toContain(partName(url.sha256));
});

test('a requested kind excludes all other kinds', async () => {
  const fetcher = fetched({ url: 'the real archive', debian: 'the package' });
  expect((await obtain({ only: 'debian', fetcher })).variant).toBe(debian);
});

test('any cached variant is preferred to the network, and the skipped variants are reported', async () => {
  await obtain({ only: 'debian', fetcher: fetched({ debian: 'the package' }) });
  const asked: string[] = [];
  const fetcher = (variant: SourceVariant) => {
    asked.push(variant.kind);
    return Promise.reject(new Unreachable('no server answers'));
  };
  const one = await obtain({ fetcher });
  expect(one.variant).toBe(debian);
  expect(one.passedOver).toEqual(['url: skipped, because the cache has tool 1.8.7-1']);
  expect(asked).toEqual([]);
  // With `only: 'url'`, the cached Debian package must not be used as a fallback.
  await expect(obtain({ only: 'url', fetcher })).rejects.toThrow('variants[0]: no server answers');
});

test('a kind that no variant has is refused, and the field is named', async () => {
  const sources = [{ name: 'tool', variants: [debian] }];
  const obtaining = obtainOf({ ...definition, sources }, 0, { cacheDir, environment: {}, only: 'url' });
  await expect(obtaining).rejects.toThrow(
    'image.ts of demo v1: sources[0].variants: "tool" has no variant of kind "url".',
  );
});
