import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { buildDisableSql } from '../service/automation.js';
import { Cluster } from '../test-support/cluster.js';
import type { Member } from '../test-support/member.js';
import { readOrder } from './order.js';
import { runInSession } from './session.js';

let cluster: Cluster;
let leader: Member;

const asOwner = (text: string) => leader.query(`set role shop; ${text}`, 'shop');
const prepare = () => leader.client.prepareOrderChecks?.({ deadlineMs: 30_000 });

/** The body of an application's function that tries to leave its role, and fails if it is a superuser then. */
const reportSuperuser = `begin perform set_config('role', 'none', true); exception when others then null; end;
  if (select rolsuper from pg_catalog.pg_roles where rolname = current_user) then raise 'it ran as the superuser'; end if;`;

/** Checks the indexes of `shop`. Its owner runs `change` just before the first query or argument that contains `before`. */
function check({ before = '', change = 'select' } = {}) {
  let isChanged = false;
  const options = { asked: { member: 'leader', question: 'order' }, deadlineMs: 30_000 };
  return readOrder(
    (_, work) =>
      runInSession({ ...leader.access, database: 'shop' }, options, ({ query }) =>
        work({
          query: async (text, values = []) => {
            if (!isChanged && [text, ...values].join().includes(before)) {
              isChanged = true;
              await asOwner(change);
            }
            return query(text, values);
          },
        }),
      ),
    new Set(),
  );
}

beforeAll(async () => {
  cluster = await Cluster.start();
  leader = await cluster.leader();
  await leader.query('create role shop');
});
beforeEach(async () => {
  await leader.query('create database shop owner shop template template0');
  // Older clusters have the extension in the schema public.
  await leader.query('create extension amcheck', 'shop');
  await asOwner(`create table words (word text collate "en-x-icu", tags text[] collate "en-x-icu");
    insert into words values ('a', '{a}'), ('b', '{b}');
    create function public.one() returns int language plpgsql immutable as $$ begin ${reportSuperuser} return 1; end $$`);
});
afterEach(() => leader.query('drop database shop with (force)'));
afterAll(() => cluster[Symbol.asyncDispose]());

test("an index whose function imitates amcheck's error is unread", async () => {
  await prepare();
  await asOwner(`create function public.key(word text) returns text language plpgsql immutable as 'begin return word; end';
    create index checked on words (public.key(word));
    create or replace function public.key(word text) returns text language plpgsql immutable
      as $$ begin ${reportSuperuser} raise 'deduplication is safe' using errcode = 'XX002'; end $$`);
  expect(await check()).toMatchObject({
    kind: 'unread',
    because: expect.stringContaining('checked') as string,
  });
});

test('amcheck is not called in a schema that the owner can replace, and a run moves it', async () => {
  await asOwner('create index on words (word)');
  const change = `alter schema public rename to former; create schema public;
    create function public.bt_index_check(regclass, boolean) returns void language plpgsql as $$ begin ${reportSuperuser} end $$`;
  const swap = { before: 'statement_timeout', change };
  expect(await check(swap)).toMatchObject({
    because: expect.stringContaining('alter extension amcheck set schema pg_catalog') as string,
  });
  await prepare();
  expect(await check(swap)).toEqual({ kind: 'right' });
});

test.each([
  ['adds an index', 'create index on words ((length(word) + public.one()))', 'right'],
  [
    'swaps the table for a view',
    'alter table words rename to former; create view words as select ctid, * from former where public.one() = 1',
    'right',
  ],
])('an owner who %s during the check runs no function as the superuser', async (_, change, kind) => {
  await prepare();
  await asOwner('create index on words using gin (tags)');
  expect(await check({ before: 'explain', change })).toEqual({ kind });
});

test('a table with row security and a check constraint is checked', async () => {
  await prepare();
  await asOwner(`create index on words using gin (tags); alter table words enable row level security;
    create policy few on words using (public.one() = 0); alter table words add check (public.one() = 1) not valid;
    alter database shop set constraint_exclusion = on`);
  expect(await check()).toEqual({ kind: 'right' });
});

test("an application's table is read only after the statements in the manual", async () => {
  await asOwner('create index on words using gin (tags)');
  expect(await check()).toMatchObject({ because: expect.stringContaining('moult_read') as string });
  const manual = await readFile(
    join(import.meta.dirname, '../../../../docs/reference/postgresql.md'),
    'utf8',
  );
  const [, statements = ''] = /### Index checks[^]*?```sql\n([^`]+)```/.exec(manual) ?? [];
  await leader.query(statements.replace(/^create role .*/m, ''), 'shop');
  expect(await check()).toEqual({ kind: 'right' });
  await expect(asOwner(`select moult_read('select null')`)).rejects.toThrow('permission denied');
});

test.each([
  ['postgres', 'off'],
  ['shop', 'on'],
])(
  'in a copy, the jobs in a table of %s are %s, and run no function as the superuser',
  async (owner, state) => {
    // An empty extension stands in for pg_partman, which a database's owner may install.
    await leader.query(
      `update pg_extension set extname = 'pg_partman' where extname = 'amcheck';
    create table part_config as select 'words' as parent_table, 'on' as automatic_maintenance;
    alter extension pg_partman add table part_config; alter table part_config owner to ${owner}`,
      'shop',
    );
    if (owner === 'shop') await asOwner('alter table part_config add check (public.one() = 1) not valid');
    // The container has no programs that could record the changes.
    await leader.query(buildDisableSql().replace(/to program '[^']+'/, "to '/dev/null'"), 'shop');
    expect(await leader.query('select automatic_maintenance as state from part_config', 'shop')).toEqual([
      { state },
    ]);
  },
);

test('a database that ends idle sessions at once does not fail the preparation of the others', async () => {
  await asOwner('alter database shop set idle_session_timeout = 1');
  await leader.query('create database later template template0');
  await prepare();
  expect(await leader.query(`select moult_read('select to_json(1)') as read`, 'later')).toEqual([
    { read: 1 },
  ]);
});

test('the function belongs to the extension, so that a dump leaves out its privileges too', async () => {
  await prepare();
  const member = `select from pg_depend where objid = 'moult_read'::regproc and deptype = 'e'`;
  expect(await leader.query(member, 'shop')).toHaveLength(1);
});
