import { join } from 'node:path';
import { definitionDigest, loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

/**
 * The digests of the frozen image versions. A failure means that a file of such an image was edited, here or in images/etcd or
 * images/guest, so nodes of the same version would differ. Revert the edit and make it in a new image version, with a new edition of the
 * shared files.
 */
const released: Readonly<Record<string, string>> = {
  v1: 'bf1be4bf9910d8b73b4953db212521c8f0cf00ec0c2fa2a056f9072feddd532f',
  v2: 'd9fd2e65bcef52f2e9fb3902714573341bcb2942830e258a27e34fe3da08b1cb',
  v3: '793d6c5364fae57867e70c409996ff40e729b73b79f729cfd19f8deda7a8d1fd',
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
