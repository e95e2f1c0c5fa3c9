import { describe, expect, it } from 'vitest';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

const nodes = ['pg-1', 'pg-2', 'pg-3'];

describe('before and during an upgrade the driver', () => {
  it('finds a paused Patroni, an old one, and wrongly sorted indexes unsafe', async () => {
    const { driver } = fakeCluster({
      facts: (name) => {
        const { database, patroni, ...rest } = factsOf(name);
        const collations = name === 'pg-3' ? [{ database: 'shop', written: '2.27', here: '2.28' }] : [];
        const version = name === 'pg-2' ? '3.0.2' : '4.0.7';
        return {
          ...rest,
          database: { ...database, collations },
          patroni: { ...patroni, version, paused: true },
        };
      },
      client: () => ({ order: () => Promise.resolve({ kind: 'wrong', index: 'names', says: 'item order' }) }),
    });
    const { unsafe, members } = await driver.look(nodes);
    expect(unsafe.map(({ node, setting, value }) => `${node} ${setting} ${value}`)).toEqual([
      'pg-1 pause true',
      'pg-2 Patroni 3.0.2',
      'pg-3 locales shop: names',
    ]);
    expect(members[2]?.answer).toMatchObject({ healthy: false });
  });

  it('finds an archive that fails unsafe, until it works again', async () => {
    const withArchive = (failedArchive: string | null, more = {}) =>
      fakeCluster({
        facts: (name) => {
          const facts = factsOf(name);
          return { ...facts, database: { ...facts.database, failedArchive, ...more } };
        },
      }).driver.look(nodes);
    const file = '000000020000000000000007';
    expect((await withArchive(file)).unsafe).toMatchObject([
      { node: 'pg-1', setting: 'archive_command', value: file, blocksRepairOf: ['pg-1'] },
    ]);
    const own = await withArchive(file, { failedBackup: 'AccessDenied' });
    expect(own.unsafe).toMatchObject([{ by: 'image' }]);
    expect(own.cautions?.join()).toContain('AccessDenied');
    expect((await withArchive(null)).unsafe).toEqual([]);
  });

  it('finds a standby unsafe that cannot write to the archive, which blocks no repair', async () => {
    const { driver } = fakeCluster({
      facts: (name) => {
        const facts = factsOf(name);
        return name === 'pg-3' ? facts : { ...facts, database: { ...facts.database, deniedArchive: '403' } };
      },
    });
    expect((await driver.look(nodes)).unsafe).toMatchObject([
      { node: 'pg-2', setting: 'archive_command', by: 'image', blocksRepairOf: [] },
    ]);
  });

  it('advises rebuilding indexes only once all members have the new locales', async () => {
    const withNewLocales = (names: readonly string[], rebuildsIndexes = false) =>
      fakeCluster({
        facts: (name) => {
          const facts = factsOf(name);
          const collations = names.includes(name)
            ? [{ database: 'My shop', written: '2.36', here: '2.41' }]
            : [];
          return { ...facts, database: { ...facts.database, collations, rebuildsIndexes } };
        },
      }).driver.look(nodes);
    expect((await withNewLocales(['pg-2', 'pg-3'])).cautions).toEqual([]);
    expect((await withNewLocales(nodes)).cautions).toEqual([
      expect.stringMatching(
        /^The indexes of My shop were sorted by the locales of an earlier image\..* reindex database concurrently NAME/,
      ),
    ]);
    expect((await withNewLocales(nodes, true)).cautions).toEqual([
      expect.stringMatching(/^The indexes of My shop were .* pg-1 rebuilds them by itself/),
    ]);
  });

  it.each([
    ['of the template', true, true],
    ['of collations in the template alone', false, false],
  ])('warns that no database can be created if the version %s is old: %s', async (_, ofDatabase, isSaid) => {
    for (const rebuildsIndexes of [true, false]) {
      const { driver } = fakeCluster({
        facts: (name) => {
          const facts = factsOf(name);
          const collations = [{ database: 'template1', written: '72', here: '76', ofDatabase }];
          return { ...facts, database: { ...facts.database, collations, rebuildsIndexes } };
        },
      });
      const { cautions = [] } = await driver.look(nodes);
      expect(cautions).toHaveLength(1);
      expect(cautions[0]?.includes('no database can be created')).toBe(isSaid);
    }
  });

  it('names settings that need a restart of PostgreSQL', async () => {
    const { driver } = fakeCluster({
      facts: (name) => {
        const { patroni, ...rest } = factsOf(name);
        return name === 'pg-3'
          ? { ...rest, patroni }
          : { ...rest, patroni: { ...patroni, pendingRestart: ['archive_mode'] } };
      },
    });
    expect((await driver.look(nodes)).cautions).toEqual([
      'PostgreSQL on pg-1, pg-2 needs a restart for the new value of archive_mode. If clusterSettings has the value, apply restarts the members. Otherwise run "sudo -u postgres patronictl -c /run/postgres/patroni.json restart shop --pending --force" on pg-1, which interrupts writes while the primary restarts.',
    ]);
  });
});

it('advises no restart for a limit that restored data may need, but its current value', async () => {
  const pending = {
    pendingRestart: ['max_prepared_transactions'],
    fallingLimits: { max_prepared_transactions: 10 },
  };
  const { driver } = fakeCluster({
    facts: (name) => ({ ...factsOf(name), patroni: { ...factsOf(name).patroni, ...pending } }),
  });
  const [caution] = (await driver.look(nodes)).cautions ?? [];
  expect(caution).toContain('set clusterSettings: { max_prepared_transactions: 10 }, and run apply');
  expect(caution).not.toContain('patronictl');
});
