import { z } from 'zod';
import type { InDatabase } from './databases.js';
import { isTrustedSchema, ownSettings } from './safe-reads.js';
import type { Session } from './session.js';

/** The cached blocks within 8 MiB of one table or index. */
export interface CachedBlocks {
  readonly database: string;
  readonly tablespace: string;
  readonly filenode: string;
  readonly count: number;
  /** The block numbers, as the text of an `int8multirange`. */
  readonly ranges: string;
}

/** A member's shared buffers. Every function needs a superuser, and does nothing without its extension. */
export interface BufferCache {
  /** Creates an extension on a primary, and waits until the synchronous standbys have it. The default database is the client's own. */
  install(extension: 'pg_buffercache' | 'pg_prewarm', database?: string): Promise<void>;
  /** Lists at most so many cached blocks, the most used first. */
  list(maxBlocks: number): Promise<readonly CachedBlocks[]>;
  /** Reads blocks of one database into the cache. */
  load(database: string, blocks: readonly CachedBlocks[]): Promise<void>;
}

/** A database's owner cannot rename `pg_catalog`. It takes no views, so that extension goes beside the table `moult.keys`. */
const schemas = { pg_prewarm: 'pg_catalog', pg_buffercache: 'moult' };

const cachedRows = z.array(
  z.object({
    database: z.string(),
    tablespace: z.string(),
    filenode: z.string(),
    count: z.number(),
    ranges: z.string(),
  }),
);

const buildListQuery = (
  schema: string,
): string => `select datname as database, reltablespace::text as tablespace,
    relfilenode::text as filenode, count(*)::int as count, range_agg(int8range(relblocknumber, relblocknumber + 1))::text as ranges
  from (select reldatabase, reltablespace, relfilenode, relblocknumber, usagecount from ${schema}.pg_buffercache
    where relforknumber = 0 order by usagecount desc limit $1) buffer
  join pg_database on oid = reldatabase and datallowconn
  group by datname, reltablespace, relfilenode, relblocknumber / 1024 order by avg(usagecount) desc`;

/** Skips relations that a standby cannot read or whose change it is replaying, and blocks that it does not have yet. */
const buildLoadQuery = (schema: string): string => `with wanted as materialized (
    select c.oid::regclass as relation, ranges, pg_relation_size(c.oid) / current_setting('block_size')::int as size
    from json_to_recordset($1) as listed (tablespace oid, filenode oid, ranges int8multirange)
    join pg_class c on c.oid = pg_filenode_relation(tablespace, filenode) and c.relpersistence = 'p'
    where c.oid not in (select relation from pg_locks where mode = 'AccessExclusiveLock' and relation is not null))
  select sum(${schema}.pg_prewarm(relation, 'buffer'::text, 'main'::text, lower(part), upper(part) - 1))
  from wanted, unnest(ranges * int8multirange(int8range(0, coalesce(size, 0)))) as part`;

/** Safety rule: the superuser calls nothing in a schema where an application could have replaced it. */
async function findTrustedSchema({ query }: Session, extension: string): Promise<string | undefined> {
  const rows = await query(
    `select quote_ident(n.nspname) as name from pg_extension e join pg_namespace n on n.oid = e.extnamespace
     where e.extname = $1 and ${isTrustedSchema}`,
    [extension],
  );
  return z.array(z.object({ name: z.string() })).parse(rows)[0]?.name;
}

/** Opens a member's cache. `deadlineMs` also ends each statement on the server, where an abandoned one would hold up the replay. */
export function openBufferCache(inDatabase: InDatabase, deadlineMs: number): BufferCache {
  const settings = `${ownSettings}; set statement_timeout = ${String(deadlineMs)}; set lock_timeout = 200`;
  return {
    install: (extension, database) =>
      inDatabase(async ({ query }) => {
        await query(`${settings}; set synchronous_commit = remote_apply`);
        await query(`create extension if not exists ${extension} schema ${schemas[extension]}`);
      }, database),
    list: (maxBlocks) =>
      inDatabase(async (session) => {
        // The query needs about a hundredth of shared_buffers, which would otherwise go to temporary files.
        await session.query(`${settings}; set work_mem = '512MB'`);
        const schema = await findTrustedSchema(session, 'pg_buffercache');
        if (schema === undefined) return [];
        return cachedRows.parse(await session.query(buildListQuery(schema), [maxBlocks]));
      }),
    load: (database, blocks) =>
      inDatabase(async (session) => {
        await session.query(settings);
        const schema = await findTrustedSchema(session, 'pg_prewarm');
        if (schema !== undefined) await session.query(buildLoadQuery(schema), [JSON.stringify(blocks)]);
      }, database),
  };
}
