import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newPublisher } from '../testing/publisher.js';
import { definitionDigest } from './digest.js';
import { checkDefinition, type LoadedDefinition } from './load.js';
import { withServiceVersion } from './service-version.js';
import type { PublishedRelease } from './source.js';

let folder: string;
let key: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'service-version-'));
  await writeFile(join(folder, 'test.sh'), 'true\n');
  ({ key } = newPublisher());
});
afterAll(() => rm(folder, { recursive: true, force: true }));

const releaseOf = (version: string): PublishedRelease => {
  const at = `https://releases.example/tool/${version}/tool_v${version}`;
  return {
    version,
    url: `${at}_linux.zip`,
    checksums: `${at}_SUMS`,
    signature: { url: `${at}_SUMS.sig`, key },
  };
};

/** The definition of an image called tool, with these sources. */
const defined = (sources: readonly unknown[], more: object = {}): Promise<LoadedDefinition> =>
  checkDefinition(
    {
      name: 'tool',
      version: 'v3',
      base: { name: 'debian-12-*', owners: ['amazon'] },
      sources,
      tests: [{ script: 'test.sh' }],
      ...more,
    },
    { file: 'image.ts', folder },
  );

const released = (name: string, version = '2.1.0'): object => ({
  name,
  release: releaseOf(version),
  variants: [],
});
const serves = { serves: { from: '1.8', to: '2.1' } };

test("every source with the service's download gets the URLs of the requested version", async () => {
  const other = released('other', '7.0.0');
  const loaded = await defined([released('tool'), released('toolctl'), other]);
  const { definition, exactly } = withServiceVersion(loaded, 'v1.12.9+ent');
  expect(exactly).toBe('1.12.9+ent');
  expect(definition.sources.map(({ release }) => release)).toEqual([
    releaseOf('1.12.9+ent'),
    releaseOf('1.12.9+ent'),
    releaseOf('7.0.0'),
  ]);
});

test('the digest changes with the service version, but not with the range in serves', async () => {
  const loaded = await defined([released('tool')]);
  const digests = ['1.12.9', '1.14.11', '2.1.0'].map((version) =>
    definitionDigest(withServiceVersion(loaded, version)),
  );
  expect(new Set(digests).size).toBe(3);
  expect(digests[2]).toBe(definitionDigest(loaded));
  expect(definitionDigest(await defined([released('tool')], serves))).toBe(definitionDigest(loaded));
});

test('versions outside the supported range are refused, and its bounds are accepted', async () => {
  const loaded = await defined([released('tool')], serves);
  for (const version of ['1.8.0', '1.22.7', '2.1.4', '2.1.0+ent'])
    expect(withServiceVersion(loaded, version).exactly).toBe(version);
  for (const version of ['1.7.14', '0.9.0', '2.2.0', '10.0.0'])
    expect(() => withServiceVersion(loaded, version)).toThrow(
      `--service-version ${version}: image.ts of tool v3 supports only versions 1.8 to 2.1.`,
    );
});

test('an incomplete version is refused', async () => {
  const loaded = await defined([released('tool')]);
  for (const version of ['1.12', 'latest', '', '1.12.9/../x'])
    expect(() => withServiceVersion(loaded, version)).toThrow(
      `--service-version ${version}: it must be a full version number, for example 1.12.9.`,
    );
});

test('a definition with only pinned files refuses another service version', async () => {
  const url = 'https://a.example/1.10.1/tool.zip';
  const variant = { kind: 'url', version: '1.10.1', url, sha256: 'a'.repeat(64) };
  const pinned = await defined([{ name: 'tool', variants: [variant] }, released('other')]);
  expect(() => withServiceVersion(pinned, '1.12.9')).toThrow(
    '--service-version 1.12.9: image.ts of tool v3 pins the files of tool; edit it to use another version.',
  );
});

test('a release whose URL does not name its version is refused', async () => {
  const release = { version: '2.1.0', url: 'https://a.example/newest.zip', checksums: 'https://a.example/x' };
  const loaded = await defined([{ name: 'tool', release, variants: [] }]);
  expect(() => withServiceVersion(loaded, '1.12.9')).toThrow('does not contain the version');
});
