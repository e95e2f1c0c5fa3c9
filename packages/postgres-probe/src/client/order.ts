import { z } from 'zod';
import { localeKeys, lookUpKeys } from './key-lookups.js';
import { compareNeighbours } from './neighbours.js';
import { checkAndMark, isMarked, prepareMarkers } from './order-markers.js';
import { PostgresRefused } from './refusal.js';
import { isTrustedSchema, openTable } from './safe-reads.js';
import type { Session } from './session.js';

/** Whether the indexes of a database are in the order in which this member sorts text. */
export type IndexOrder =
  | { readonly kind: 'right' }
  | { readonly kind: 'wrong'; readonly index: string; readonly says: string }
  | { readonly kind: 'unread'; readonly because: string };

/** How many of a database's indexes are checked, and the name of the next one. */
export interface OrderProgress {
  readonly checked: number;
  readonly total: number;
  readonly current: string | undefined;
}

/** The state of a resumable index check: the oids of the correct indexes, and a receiver of its progress. */
export interface OrderState {
  readonly passed?: Set<number>;
  readonly onIndex?: (progress: OrderProgress) => void;
}

/** Runs work in a new session whose deadline is extended by `moreMs` milliseconds. */
export type WithSession = <T>(moreMs: number, work: (session: Session) => Promise<T>) => Promise<T>;

/** PostgreSQL's SQLSTATEs for a row that its index lacks, and for a corrupted index. */
const corrupted = ['XX001', 'XX002'];

/**
 * Matches an amcheck error that is raised before any keys are compared, so it says nothing about an index's sort order. Since PostgreSQL
 * 15.20, it occurs for every index on `char(n)` built by an earlier version:
 * https://www.postgresql.org/message-id/E1xEGHN-00000000cfl-0CKK%40gemulon.postgresql.org
 */
const notCompared = /deduplication is safe/;

const extension = z.array(z.object({ check: z.string(), isTrusted: z.boolean() }));
const indexes = z.array(
  z.object({
    id: z.number(),
    name: z.string(),
    pages: z.number(),
    isBtree: z.boolean(),
    marked: z.boolean().optional(),
  }),
);

type Index = z.infer<typeof indexes>[number];

/** How many times longer a page takes if each of its values is looked up. A page can have some hundred values. */
const lookupFactor = 50;

/**
 * Lists the indexes whose order, expressions or condition depend on a locale, with the pages of index and table that the check reads. The C collation sorts
 * by bytes and is excluded. Text inside jsonb, records, arrays and ranges uses the database's collation, which pg_index does not record:
 * https://www.postgresql.org/docs/current/catalog-pg-index.html
 * An expression names the collation of each of its calls as `inputcollid`, in which 950 is C and 951 is POSIX.
 */
const sortedByLocale = `select c.oid as id, regexp_replace(c.oid::regclass::text, '^public[.]', '') as name,
    coalesce((pg_relation_size(c.oid) + pg_relation_size(i.indrelid)) / 8192, 0)::float8 as pages, a.amname = 'btree' as "isBtree"
  from pg_index i join pg_class c on c.oid = i.indexrelid join pg_am a on a.oid = c.relam
  where c.relkind = 'i' and i.indisvalid and c.relpersistence = 'p' and (
    a.amname in ('gin', 'gist', 'brin') and exists (select from ${localeKeys})
  or a.amname = 'btree' and (concat(i.indexprs, i.indpred) ~ ':inputcollid (?!0 |950 |951 )' or exists (
    select from unnest(i.indcollation) one join pg_collation l on l.oid = one
    where l.collname not in ('C', 'POSIX', 'ucs_basic'))
  or exists (select from pg_opclass o where o.oid = any (i.indclass::oid[])
    and o.opcintype = any ('{jsonb,record,anyarray,anyrange,anymultirange}'::regtype[]::oid[]))))
  order by pages`;

/** The number of indexes to check in one session. A separate login for each would take longer than checking a small index. */
const together = 20;

/** The time (ms) that an index check is allowed per page. It corresponds to 8 MB a second, which even slow volumes reach. */
const msPerPage = 1;

/** The longest deadline. A Node.js timer fires at once if it is set for more than 24 days. */
const dayMs = 86_400_000;

/**
 * Checks every index whose order depends on a locale, smallest first, and stops at the first wrong one. It works on a standby, so a member
 * is verified before it becomes primary. It needs the amcheck extension if such a B-tree exists:
 * https://www.postgresql.org/docs/current/amcheck.html
 *
 * Indexes in `passed` are skipped and correct ones are added, so an interrupted check can resume. With `onProgress`, they are also
 * marked on the member for other processes, which needs a superuser.
 */
export async function readOrder(
  withAnySession: WithSession,
  passed: Set<number>,
  onProgress?: (progress: OrderProgress) => void,
): Promise<IndexOrder> {
  const withSession = restrictSearchPath(withAnySession);
  const marks = onProgress !== undefined;
  const list = marks
    ? `select *, ${isMarked('id')} as marked from (${sortedByLocale}) one order by pages`
    : sortedByLocale;
  const { affected, amcheck } = await withSession(0, async ({ query }) => ({
    affected: indexes.parse(await query(list)),
    amcheck: extension.parse(
      await query(`select format('%I.bt_index_check', nspname) as check, ${isTrustedSchema} as "isTrusted"
        from pg_extension join pg_namespace n on n.oid = extnamespace where extname = 'amcheck'`),
    )[0],
  }));
  const left = affected.filter(({ id, marked }) => !passed.has(id) && marked !== true);
  const report = (at: number): void =>
    onProgress?.({
      checked: affected.length - left.length + at,
      total: affected.length,
      current: left[at]?.name,
    });
  report(0);
  if (left.length === 0) return { kind: 'right' };
  const obstacle = findAmcheckObstacle(amcheck);
  if (obstacle !== null && left.some(({ isBtree }) => isBtree)) return { kind: 'unread', because: obstacle };
  for (let at = 0; at < left.length; at += together) {
    const some = left.slice(at, at + together);
    const ms = some.reduce(
      (sum, { pages, isBtree }) => sum + pages * msPerPage * (isBtree ? 1 : lookupFactor),
      0,
    );
    const found = await withSession(Math.min(ms, dayMs), async (session) => {
      // Checking a large index may exceed the statement_timeout of the database or role.
      await session.query('set statement_timeout = 0');
      if (marks) await session.query(prepareMarkers);
      for (const [offset, index] of some.entries()) {
        const order = await (index.isBtree
          ? readBtree(session, amcheck?.check ?? '', index, marks)
          : readByRows(session, index, marks));
        if (order.kind !== 'right') return order;
        passed.add(index.id);
        report(at + offset + 1);
      }
      return { kind: 'right' } as const;
    });
    if (found.kind !== 'right') return found;
  }
  return { kind: 'right' };
}

/** Safety rule: the owner of amcheck's schema could replace the function that the superuser calls. */
function findAmcheckObstacle(amcheck: z.infer<typeof extension>[number] | undefined): string | null {
  if (amcheck === undefined)
    return 'the extension amcheck is missing: create extension amcheck schema pg_catalog';
  return amcheck.isTrusted
    ? null
    : "the extension amcheck is in an application's schema: alter extension amcheck set schema pg_catalog";
}

/** Safety rule: a database's owner can set its `search_path`, and so replace a function that the superuser calls. */
function restrictSearchPath(withSession: WithSession): WithSession {
  return (moreMs, work) =>
    withSession(moreMs, async (session) => {
      await session.query('set search_path = pg_catalog');
      return work(session);
    });
}

/**
 * Gives the check the database's own `search_path`, which the functions of an index may rely on. That is safe, because the statement is
 * already parsed, and amcheck runs those functions as the table's owner.
 */
const fromOwnSearchPath = `from (select set_config('search_path', reset_val, true)
  from pg_settings where name = 'search_path' offset 0) own_path`;

/** Checks an index that amcheck cannot, by reading the rows of its table. */
async function readByRows(
  session: Session,
  { id, name, isBtree }: Index,
  marks: boolean,
): Promise<IndexOrder> {
  const read = await openTable(session, id);
  if (read === 'no-reader')
    return {
      kind: 'unread',
      because: `${name} can be checked safely only with the function moult_read: create it as "Index checks" in the PostgreSQL reference shows`,
    };
  const compare = isBtree ? compareNeighbours : lookUpKeys;
  const order = read === 'foreign-code' ? 'unread' : await compare(session, read, id);
  if (order === 'wrong') {
    const says = isBtree ? 'two adjacent rows are in the wrong order' : 'a lookup misses rows of the table';
    return { kind: 'wrong', index: name, says };
  }
  if (order === 'unread') {
    const when = isBtree ? 'after the upgrade' : 'once the collation versions are refreshed';
    return {
      kind: 'unread',
      because: `the order of ${name} cannot be checked: drop it, and create it again ${when}`,
    };
  }
  if (marks) await checkAndMark(session, id, 'true');
  return { kind: 'right' };
}

async function readBtree(session: Session, check: string, index: Index, marks: boolean): Promise<IndexOrder> {
  const { id, name } = index;
  try {
    if (marks)
      await checkAndMark(session, id, `${check}(${String(id)}::oid::regclass, true) ${fromOwnSearchPath}`);
    else await session.query(`select ${check}($1::oid::regclass, true) ${fromOwnSearchPath}`, [id]);
    return { kind: 'right' };
  } catch (error) {
    if (!(error instanceof PostgresRefused) || !corrupted.includes(error.code)) throw error;
    if (!notCompared.test(error.says)) return { kind: 'wrong', index: name, says: error.says };
  }
  return readByRows(session, index, marks);
}
