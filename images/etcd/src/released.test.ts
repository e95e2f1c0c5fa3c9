import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, here or in images/guest, so nodes of
 * the same version would differ. Until that version is published, update its digest here.
 */
const released: Readonly<Record<string, string>> = {
  v1: 'be1e240d682d034f0d0430db1fcfa8c48fa26df5b4816e2ea57077cd35ffd901',
  v2: '98e1f9a22a95a4eecd4cd2143a3add18ee0f76b9b922a732ff942accdf3cf807',
  v3: '98c0d5773083197db79cca6f357b87851c8d7a1290de8f3d0d229e9704ef0bbf',
};

test.each(Object.entries(released))('etcd %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});

test.each([
  ['v1', '3.4.23'],
  ['v2', '3.5.16'],
])('etcd %s is etcd %s, server and client, from pinned Debian packages', async (version, etcd) => {
  const { definition } = await loadDefinition(join(import.meta.dirname, '..', version));
  const variants = definition.sources.flatMap((source) => source.variants);
  expect(variants).toHaveLength(2);
  for (const variant of variants) expect(variant).toMatchObject({ kind: 'debian', version: etcd });
});

test('etcd v3 is the newest 3.5 from GitHub, with Debian’s 3.5.30 as the fallback', async () => {
  const { definition } = await loadDefinition(join(import.meta.dirname, '../v3'));
  const at = 'https://github.com/etcd-io/etcd/releases/download/v3.5.36';
  const release = {
    version: '3.5.36',
    url: `${at}/etcd-v3.5.36-linux-amd64.tar.gz`,
    checksums: `${at}/SHA256SUMS`,
  };
  const standIn = (name: string): object => ({ kind: 'debian', version: '3.5.30', package: name });
  expect(definition.sources).toMatchObject([
    { name: 'etcd', release, variants: [standIn('etcd-server')] },
    { name: 'etcdctl', release, variants: [standIn('etcd-client')] },
  ]);
});

test('v1 and v2 differ in etcd and in nothing else', async () => {
  const [one, other] = await Promise.all(
    ['v1', 'v2'].map(async (version) => loadDefinition(join(import.meta.dirname, '..', version))),
  );
  const rest = ({ definition, contents }: NonNullable<typeof one>): unknown => ({
    ...definition,
    version: '',
    sources: [],
    contents: [...contents].map(([path, bytes]) => [path, bytes.toString('utf8')]),
  });
  if (one === undefined || other === undefined) throw new Error('two definitions were expected');
  expect(rest(one)).toEqual(rest(other));
});
