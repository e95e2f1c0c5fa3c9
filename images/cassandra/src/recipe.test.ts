import { checkDefinition } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';
import { images } from '../cluster/index.js';

const request = { version: images.defaultVersion, settings: {}, architecture: 'x86_64' } as const;

test.each([
  ['4.1.10', 'debian-11-amd64-*', ['maven']],
  ['5.0.9+upgrading', 'debian-12-amd64-*', ['maven']],
  ['5.0.3', 'debian-12-amd64-*', []],
])('%s is built on %s from Apache’s archive, with the fallbacks %j', async (version, base, fallbacks) => {
  const { definition } = await checkDefinition(images.image({ ...request, version }), {
    file: 'test',
    folder: '.',
  });
  const [source] = definition.sources;
  expect([definition.base.name, source?.variants.map(({ kind }) => kind)]).toEqual([base, fallbacks]);
  expect(source?.release?.url).toMatch(/apache-cassandra-[\d.]+-bin\.tar\.gz$/);
});

test('other series, and the settings that Moult manages, are refused', () => {
  const settings = {
    cluster_name: 'x',
    commitlog_directory: '/tmp',
    storage_compatibility_mode: 'NONE',
    concurrent_reads: 16,
  };
  expect(
    images.problems({ ...request, version: '4.1.10+upgrading', settings }).map(({ key }) => key),
  ).toEqual([
    'service.version',
    'service.settings.cluster_name',
    'service.settings.commitlog_directory',
    'service.settings.storage_compatibility_mode',
  ]);
});

test.each([
  [{}, true],
  [{ concurrent_reads: 16 }, true],
  [{ commitlog_sync_period: '500ms' }, false],
  [{ commitlog_sync: 'periodic' }, false],
])('with the settings %j, the image syncs every write: %s', (settings, isSynced) => {
  const { files = [] } = images.image({ ...request, settings });
  expect(files.some(({ to }) => to === '/usr/lib/moult/synced-writes.json')).toBe(isSynced);
});
