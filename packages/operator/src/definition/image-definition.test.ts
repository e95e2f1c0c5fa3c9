import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ServiceImages } from '@moult/image-builder';
import { definitionDigest, type LoadedDefinition } from '@moult/image-builder/internal';
import { obtainAll } from '@moult/image-builder/internal/build-steps';
import { expect, onTestFinished, test } from 'vitest';
import { defineCluster } from '../account/settings/define-cluster.js';
import { resolveCluster } from './resolve.js';
import { imageIdentity, type ResolvedCluster, type ResolvedImage } from './resolved.js';
import { buildImageDefinition } from './image-definition.js';

const url = 'https://kv.example/kv-1.2.3.zip';
const shipped = { sha256: 'a'.repeat(64), accordingTo: 'the recipe' };
const script = Buffer.from('\uFEFF#!/bin/sh\r\necho team\r\n');
const sha256 = createHash('sha256').update(script).digest('hex');
const team = { from: 'not-on-disk/team.sh', sha256 };

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'image-definition-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

async function compose(
  image: Partial<ResolvedImage>,
  options: { readonly folder?: string; readonly substitute?: boolean; readonly version?: string } = {},
): Promise<LoadedDefinition & { readonly cluster: ResolvedCluster }> {
  const { folder = await temporaryFolder(), substitute = false, version = '1.2.3' } = options;
  const installed = await temporaryFolder();
  await writeFile(join(installed, 'own.sh'), 'true\n');
  const images: ServiceImages = {
    defaultVersion: '1.2.3',
    checksums: { [url]: shipped },
    problems: (request) =>
      request.version === '1.2.3' ? [] : [{ key: 'service.version', message: 'must be 1.2.3' }],
    image: () => ({
      name: 'kv',
      version: 'v1',
      base: { name: 'debian-12-amd64-*', owners: ['self'] },
      sources: [{ name: 'kv', release: { version, url, checksums: `${url}.sums` }, variants: [] }],
      folders: { recipe: installed },
      files: [{ from: 'recipe/own.sh', to: '/etc/kv/own.sh' }],
      provision: [{ script: 'recipe/own.sh' }],
      tests: [{ script: 'recipe/own.sh' }],
    }),
  };
  const written = defineCluster({
    name: 'orders',
    service: { name: 'kv', version },
    environments: { dev: {} },
  });
  const { definition } = await resolveCluster(written, null, folder);
  const cluster = { ...definition, image: { ...definition.image, ...image } };
  const source = { definition: cluster, contents: new Map([[sha256, script]]) };
  return { ...(await buildImageDefinition(source, images, { folder, substitute })), cluster };
}

test("the team's scripts and tests come from memory, with Unix line endings, after those of the recipe", async () => {
  const { definition, contents, cluster } = await compose({ scripts: [team], tests: [team] });
  for (const steps of [definition.provision, definition.tests])
    expect(steps.map((step) => String(contents.get(step.script)))).toEqual([
      'true\n',
      '#!/bin/sh\necho team\n',
    ]);
  expect(definition).toMatchObject(imageIdentity(cluster));
});

test('the digest changes with a refresh, but not with the folders of the team and the recipe', async () => {
  const digest = definitionDigest(await compose({ scripts: [team] }));
  expect(definitionDigest(await compose({ scripts: [team] }))).toBe(digest);
  expect(definitionDigest(await compose({ scripts: [team], refreshed: '2026-01-01T00:00:00Z' }))).not.toBe(
    digest,
  );
});

test("the lock is in the team's folder, and cannot override a checksum of the recipe", async () => {
  const folder = await temporaryFolder();
  const path = join(folder, 'sources.lock.json');
  const other = { sha256: 'b'.repeat(64), accordingTo: 'the team' };
  await writeFile(path, JSON.stringify({ version: 1, files: { [url]: other, other } }));
  expect((await compose({}, { folder })).lock).toEqual({ path, files: { [url]: shipped, other } });
});

test('the exact version is required unless a substitute is allowed', async () => {
  expect((await compose({})).exactly).toBe('1.2.3');
  expect((await compose({}, { substitute: true })).exactly).toBeUndefined();
});

test.each([
  '/etc/kv/own.sh',
  '/etc//kv/../kv/own.sh',
  '/usr/lib/moult/settings.json',
  '/lib/moult/service.sh',
])('a file at %s is refused', async (to) => {
  await expect(compose({ files: [{ ...team, to, mode: 0o644 }] })).rejects.toThrow(
    /image\.files\[0\]\.to.*belongs to Moult/,
  );
});

test('a file elsewhere is added with its mode', async () => {
  const { definition } = await compose({ files: [{ ...team, to: '/etc/kv/team.sh', mode: 0o750 }] });
  expect(definition.files.at(-1)).toMatchObject({ to: '/etc/kv/team.sh', mode: 0o750 });
});

test('a stored definition that the recipe does not support is refused', async () => {
  await expect(compose({}, { version: '9.9.9' })).rejects.toThrow(/service\.version.*must be 1\.2\.3/);
});

test.each([
  [{}, 'The image of orders: '],
  [{ recipe: {} }, 'The image of orders: create.versions.1.2.3.sha256 in kv.moult.yaml: '],
])("a failed download of the image %j names the user's key instead of image.ts", async (image, begin) => {
  const loaded = await compose(image);
  const variants = [{ kind: 'url', version: '1.2.3', url, sha256 }] as const;
  const definition = { ...loaded.definition, sources: [{ name: 'kv', variants }] };
  const fetcher = (): Promise<Buffer> => Promise.resolve(Buffer.from('other'));
  const settings = { cacheDir: await temporaryFolder(), environment: {}, fetcher, watch: () => undefined };
  await expect(obtainAll({ ...loaded, definition }, settings)).rejects.toThrow(`${begin}${url} has SHA-256`);
});
