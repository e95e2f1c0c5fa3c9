import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '@moult/member-fixture';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { restoreGuard, setGuard } from '../guard/guard.js';
import { Cluster } from '../test-support/cluster.js';
import type { Member } from '../test-support/member.js';

const programs = join(import.meta.dirname, '../../../../images/postgres/recipe/files/programs');

async function python(member: Member, code: string): Promise<string> {
  const { exitCode, output } = await member.started.exec(['/usr/bin/python3.11', '-c', code]);
  if (exitCode !== 0) throw new Error(output);
  return output.trim();
}

/** Starts the image's index rebuilder as its systemd unit does, but with its waiting times cut to one second. */
async function start(member: Member): Promise<void> {
  const files = ['rebuild-indexes', 'cluster_members.py'].map(async (name) => ({
    content: await readFile(join(programs, name), 'utf8'),
    target: `/${name}`,
  }));
  // Create the output file first, because on a busy host the test reads it before the program has started.
  const nothing = { content: '', target: '/said' };
  await member.started.copyContentToContainer([...(await Promise.all(files)), nothing]);
  const code = `import runpy, sys
sys.path.append('/')
sys.stdout = open('/said', 'w', buffering=1)
sys.argv = ['rebuild-indexes', '/run/node/patroni.json', '1', '1']
runpy.run_path('/rebuild-indexes', run_name='__main__')`;
  // Not awaited: the program runs until the container stops.
  void python(member, code).catch(() => undefined);
}

const said = (member: Member): Promise<string> => python(member, `print(open('/said').read())`);

const indexes = z.array(z.object({ name: z.string(), id: z.number() }));

/** The table's index ids by name. A rebuilt index has a new id. */
async function indexesOf(member: Member, database = 'postgres'): Promise<ReadonlyMap<string, number>> {
  const found = await member.query(
    `select indexrelid::regclass::text as name, indexrelid::int8::int as id
    from pg_index where indrelid = 'words'::regclass`,
    database,
  );
  return new Map(indexes.parse(found).map(({ name, id }) => [name, id]));
}

const olden = (member: Member): Promise<unknown> =>
  member.query(`update pg_database set datcollversion = '1' where datallowconn`);

const refreshed = (member: Member): Promise<true> =>
  pollUntil('new versions', async () =>
    (await member.client.status()).collations.length === 0 ? true : null,
  );

describe('after a new operating system the indexes of a cluster', () => {
  let cluster: Cluster;
  let leader: Member;
  const hears = (words: string): Promise<true> =>
    pollUntil(words, async () => ((await said(leader)).includes(words) ? true : null));
  beforeAll(async () => {
    cluster = await Cluster.start();
    leader = await cluster.leader();
    await leader.query(`create table words (id int primary key, word text unique);
      insert into words select one, 'word ' || one from generate_series(1, 1000) one;
      create index words_word_key_ccnew on words (word);
      update pg_index set indisvalid = false where indexrelid = 'words_word_key_ccnew'::regclass`);
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  it('are checked although the function of one calls another without a schema', async () => {
    await leader.query('create database functions');
    await leader.query(
      `create extension amcheck;
      create function fold(text) returns text language sql immutable as 'select lower($1)';
      create function sort_key(text) returns text language plpgsql immutable as 'begin return fold($1); end';
      create table names (name text); insert into names values ('A'), ('b');
      create index on names ((sort_key(name) collate "und-x-icu"))`,
      'functions',
    );
    for (const marking of [{}, { onIndex: () => undefined }]) {
      const passed = new Set<number>();
      const order = await leader.client.order('functions', { deadlineMs: 10_000, passed, ...marking });
      expect([order, passed.size]).toEqual([{ kind: 'right' }, 1]);
    }
    await leader.query('drop database functions with (force)');
  });

  it('are left alone while a member is down or an upgrade runs, and are rebuilt afterwards', async () => {
    const before = await indexesOf(leader);
    const [away, other] = await cluster.followers();
    await away.stop();
    await olden(leader);
    await Promise.all([leader, other].map(start));
    await hears(`${away.spec.address} does not answer`);
    const found = { member_slots_ttl: 'null' };
    expect(await setGuard(leader.client, found, {})).toEqual({ kind: 'done' });
    await away.startAgain();
    await hears('an upgrade is under way');
    expect(await indexesOf(leader)).toEqual(before);
    expect(await leader.client.status()).toMatchObject({ rebuildsIndexes: true });
    await restoreGuard(leader.client, found, {});
    await refreshed(leader);
    const after = await indexesOf(leader);
    expect([...after.keys()].sort()).toEqual(['words_pkey', 'words_word_key']);
    expect(after.get('words_pkey')).toBe(before.get('words_pkey'));
    expect(after.get('words_word_key')).not.toBe(before.get('words_word_key'));
    expect(await said(other)).toBe('');
  });

  it('are rebuilt later when an application changes their table', async () => {
    await olden(leader);
    // Run a transaction that would deadlock with the index rebuild. After a second, PostgreSQL would abort whichever began waiting later.
    await leader.query(`begin;
      insert into words values (0, 'nothing');
      do $$ begin
        while not exists (select from pg_stat_progress_create_index where relid = 'words'::regclass) loop
          perform pg_sleep(0.1), pg_stat_clear_snapshot();
        end loop;
      end $$;
      select pg_sleep(2);
      alter table words add column more text;
      commit`);
    await hears('an application needed a lock');
    await refreshed(leader);
    expect([...(await indexesOf(leader)).keys()].sort()).toEqual(['words_pkey', 'words_word_key']);
  });

  it('are rebuilt once, and count as current after the operator rebuilds those of exclusion constraints', async () => {
    await leader.query(`create table rooms (since timestamptz, until timestamptz,
      exclude using gist (tstzrange(since, until) with &&))`);
    await olden(leader);
    await hears('Type in this database: reindex index ');
    const once = await indexesOf(leader);
    // Safety rule: an index that was moved to another tablespace has a new file but its old sort order, so it must not count as rebuilt.
    await leader.query('alter role postgres set allow_in_place_tablespaces = on');
    await leader.query(`create tablespace other location ''`);
    await leader.query('alter index rooms_tstzrange_excl set tablespace other');
    await pollUntil('a look at the moved index', async () => {
      const seen = await leader.query('select from moult.left_indexes');
      return seen.length === 2 ? true : null;
    });
    expect((await leader.client.status()).collations).not.toEqual([]);
    const [, told = ''] = /Type in this database: (reindex index \S+)/.exec(await said(leader)) ?? [];
    await leader.query(told);
    await refreshed(leader);
    expect(await indexesOf(leader)).toEqual(once);
    await leader.query('drop table rooms');
    await leader.query('drop tablespace other');
  });

  it('are detected and rebuilt if only a column’s collation is old', async () => {
    // Reset the rebuilder's state.
    await leader.query('drop table moult.rebuilt_indexes, moult.left_indexes');
    await leader.query(`create database plain template template0 locale_provider libc locale 'C'`);
    await leader.query(
      `create table words (bytes text unique, code char(2) unique, word text collate "de-x-icu" unique)`,
      'plain',
    );
    const before = await indexesOf(leader, 'plain');
    const elsewhere = await indexesOf(leader);
    for (const database of ['plain', 'postgres'])
      await leader.query(`update pg_collation set collversion = '1' where collprovider = 'i'`, database);
    const { collations } = await leader.client.status();
    expect(collations.map(({ database }) => database).sort()).toEqual(['plain', 'postgres', 'template1']);
    await refreshed(leader);
    const after = await indexesOf(leader, 'plain');
    expect(after.get('words_bytes_key')).toBe(before.get('words_bytes_key'));
    expect(after.get('words_word_key')).not.toBe(before.get('words_word_key'));
    // PostgreSQL 15.20 requires rebuilding indexes on char(n), whatever their order.
    expect(after.get('words_code_key')).not.toBe(before.get('words_code_key'));
    expect(await indexesOf(leader)).toEqual(elsewhere);
  });

  // These safety rules of the index rebuilder need simulated conditions, because the real test members all run the same image.
  it('wait while members have different locales, or the volume lacks space', async () => {
    const code = `import runpy, sys
sys.path.append('/')
from cluster_members import Member, obstacle
new, old = [Member(host, host != 'a', 900, 'streaming', [locales]) for host, locales in (('a', '2.41'), ('b', '2.36'))]
print(obstacle([new, old], {}, 300), obstacle([new, new], {}, 300))
shortage = runpy.run_path('/rebuild-indexes')['shortage']
print(shortage(10 ** 9, 2 * 10 ** 9), shortage(10 ** 9, 4 * 10 ** 9))`;
    expect(await python(leader, code)).toMatch(/^b .*locales.* a None\n.* 2925 MB.* 1907 MB.* None$/);
  });
});
