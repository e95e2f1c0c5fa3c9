import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../test-support/cluster.js';
import type { Member } from '../test-support/member.js';

let cluster: Cluster;
let leader: Member;

const readOrder = () => leader.client.order('postgres', { deadlineMs: 30_000 });

/** Sets the locale behind the collation `changing`, as a new operating system would. `und-u-kn` sorts `w9` before `w10`. */
const setLocale = (locale: 'und' | 'und-u-kn') =>
  leader.query(`update pg_collation set colliculocale = '${locale}' where collname = 'changing'`);

beforeAll(async () => {
  cluster = await Cluster.start();
  leader = await cluster.leader();
  await leader.query(`create extension if not exists amcheck;
    create extension btree_gin; create extension btree_gist; create extension pg_trgm;
    create collation changing (provider = icu, locale = 'und');
    create role application; create schema own authorization application`);
});
afterEach(async () => {
  await leader.query('drop table words');
  await setLocale('und');
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function createWords(indexes: string): Promise<void> {
  await leader.query(`create table words (id int, word text collate changing, tags varchar(9)[] collate changing);
    insert into words select id, 'w' || id % 3000, array['w' || id, 'w' || id, 'all', null] from generate_series(1, 6000) id;
    ${indexes}`);
}

test.each([
  'using gin (tags)',
  'using gin (id, word)',
  'using gist (word) where id > 10',
  `using gin ((word || 'x'))`,
  `(id) where word >= 'w2'`,
  `((word < 'w2'))`,
])('an index %s is wrong only after the order has changed', async (definition) => {
  await createWords(`create index checked on words ${definition}`);
  expect(await readOrder()).toEqual({ kind: 'right' });
  await setLocale('und-u-kn');
  expect(await readOrder()).toMatchObject({ kind: 'wrong', index: 'checked' });
});

test('indexes that do not depend on the order are not read', async () => {
  await createWords(`create index on words using gin (word gin_trgm_ops); create index on words using hash (word);
    create index on words using spgist (word); create index on words using brin (id, word collate "C");
    create index on words (id) where id > 10`);
  const passed = new Set<number>();
  expect(await leader.client.order('postgres', { deadlineMs: 30_000, passed })).toEqual({ kind: 'right' });
  expect(passed.size).toBe(0);
});

test('a B-tree on the same column may answer the lookups', async () => {
  await createWords('create index on words using gist (word); create index on words (word)');
  expect(await readOrder()).toEqual({ kind: 'right' });
});

test.each([
  ['a BRIN index', 'create index on words using brin (word)'],
  [
    "an index beside one that calls an application's function",
    `create index on words using gin (tags);
    create function own.one() returns int language plpgsql immutable as 'begin return 1; end';
    alter function own.one() owner to application; create index on words ((id + own.one()))`,
  ],
])('%s is unread, and not right', async (_, indexes) => {
  await createWords(indexes);
  expect(await readOrder()).toMatchObject({ kind: 'unread' });
});
