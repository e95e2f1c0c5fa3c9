import { join } from 'node:path';
import { loadDefinition } from '@moult/image-builder';
import { definitionDigest } from '@moult/image-builder/internal';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, here or in images/etcd or
 * images/guest, so nodes of the same version would differ. Revert the edit and make it in a new image version.
 */
const released: Readonly<Record<string, string>> = {
  v1: '304072fc2d505259c94853752d7911d9c411d6e0127dbd1402ed5ff02f7de01a',
  v2: '8c3e52ef7a6943d7bfbc32851085ca151af5cec1a687f1412f2fe4e391058d85',
  v3: 'dd083c64dc2d11846385cd4ab3da8d4200c308a2085a1f576e293c2f1a0a3d69',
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
