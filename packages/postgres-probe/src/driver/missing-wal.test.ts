import { expect, test } from 'vitest';
import type { DatabaseStatus } from '../client/status.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

type Database = Partial<DatabaseStatus>;

const lostSlot: Database = { slots: [{ name: 'pg_3', wal: 'lost' }] };

/** The kinds of problem of `pg-3`. It is `absent` if Patroni has forgotten it, and `cloning` if only its database does not answer. */
async function listKinds(primary: Database, standby: Database | 'absent' | 'cloning') {
  const { driver } = fakeCluster({
    facts: (name) => {
      const facts = factsOf(name);
      const members = facts.members.filter((one) => standby !== 'absent' || one.name !== 'pg-3');
      if (name === 'pg-1')
        return { ...facts, members, database: { ...facts.database, archivesWal: false, ...primary } };
      if (name === 'pg-2') return { ...facts, members };
      if (typeof standby === 'string') throw new Error('no answer');
      return { ...facts, database: { ...facts.database, receiver: null, ...standby } };
    },
  });
  const { members } = await driver.look(['pg-1', 'pg-2', 'pg-3']);
  return members[2]?.answer.problems?.map(({ kind }) => kind) ?? [];
}

test.each([
  ['the primary reports it as stranded', { slots: [], stranded: ['pg-3'] }],
  ['its slot is lost', lostSlot],
])('an absent standby has stale data if %s', async (_, primary) => {
  expect(await listKinds(primary, 'absent')).toEqual(['stale-data']);
});

test.each([
  ['only its slot is missing', { slots: [], stranded: [] }, 'absent'],
  ['the primary archives its WAL', { ...lostSlot, archivesWal: true }, 'absent'],
  ['it is cloning the primary', { ...lostSlot, stranded: ['pg-3'] }, 'cloning'],
] as const)('nothing is concluded of a silent standby if %s', async (_, primary, standby) => {
  expect(await listKinds(primary, standby)).toEqual([]);
});

test('a running standby whose slot is lost has stale data, unless it restores from an archive', async () => {
  expect(await listKinds(lostSlot, { restoresWal: false })).toContain('stale-data');
  expect(await listKinds(lostSlot, { restoresWal: true })).not.toContain('stale-data');
});
