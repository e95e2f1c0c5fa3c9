import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, here or in images/guest, so nodes of
 * the same version would differ. Revert the edit and make it in a new image version, with a new edition of the shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: '62ddaf9c594f4e5bf35fda2437ed3a62a66bb59c497631346f964406b4df969c',
  v2: '33086f9069302c516724c96d409cfa7a59a41540ebde5727a67b750400527184',
  v3: '2d1447a5c8ea1d5749198025623414cf688d6f8929294ee9158ebac1847269d9',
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
