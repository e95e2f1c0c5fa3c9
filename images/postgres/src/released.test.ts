import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, here or in images/etcd or
 * images/guest, so nodes of the same version would differ. Revert the edit and make it in a new image version, with a new edition of the
 * shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: '8328cf5ab787382b13c3e6289471bf07e2b09426dde078a2053b7b6083960fde',
  v2: '939e6dc73b84c4c3d6e6b0b264b937af3039e66c1b3205b3cbc64b7a25f270d0',
  v3: '12bfa810c26bfc1ed1f677618119b41e8549a3213e5ae6afec9e0d0c2164879c',
};

test.each(Object.entries(released))('postgres %s has its pinned digest', async (version, digest) => {
  const loaded = await loadDefinition(join(import.meta.dirname, '..', version));
  expect(definitionDigest(loaded)).toBe(digest);
});

// Safety rule: an older Patroni can reacquire the leader lock after a partition and cause split brain.
test.each(['v1', 'v2', 'v3'])(
  'postgres %s has the Patroni of Debian 13, whatever its base',
  async (version) => {
    const { definition } = await loadDefinition(join(import.meta.dirname, '..', version));
    const patroni = definition.sources.find(({ name }) => name === 'patroni');
    expect(patroni?.variants).toMatchObject([{ version: '4.0.7', suite: 'trixie' }]);
  },
);

// Safety rule: members with a newer etcd refuse one with an older version, so a rollback would never finish.
test('all versions have the same etcd', async () => {
  const versions = Object.keys(released).map(async (version) => {
    const { definition } = await loadDefinition(join(import.meta.dirname, '..', version));
    return definition.sources.filter(({ name }) => name.startsWith('etcd'));
  });
  const [first, ...others] = await Promise.all(versions);
  expect(first).toHaveLength(2);
  for (const other of others) expect(other).toEqual(first);
});

// Safety rule: an upgrade to 17 starts by reading v2's data, and an older minor version may lack fixes that this data relies on.
test('beside PostgreSQL 17, v3 has the PostgreSQL of v2', async () => {
  const [v2, v3] = await Promise.all(
    ['v2', 'v3'].map((version) => loadDefinition(join(import.meta.dirname, '..', version))),
  );
  const variantsOf = (loaded: typeof v2, name: string) =>
    loaded?.definition.sources.find((source) => source.name === name)?.variants;
  expect(variantsOf(v2, 'postgres')).toHaveLength(1);
  expect(variantsOf(v3, 'postgres-before')).toEqual(variantsOf(v2, 'postgres'));
  expect(variantsOf(v3, 'psql-before')).toEqual(variantsOf(v2, 'psql'));
});
