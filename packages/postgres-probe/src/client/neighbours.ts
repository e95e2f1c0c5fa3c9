import { z } from 'zod';
import type { ReadTable } from './safe-reads.js';
import type { Session } from './session.js';

const key = z.object({ source: z.string(), key: z.string(), before: z.string(), nullsFirst: z.boolean() });
const keys = z.tuple([key], key);

/**
 * Each key of an index with the operator that it is sorted by: strategy 1 of its operator family is `<`, and 5 is `>`.
 * https://www.postgresql.org/docs/current/xindex.html#XINDEX-STRATEGIES
 */
const keysOf = `select i.indrelid::regclass || coalesce(' where ' || pg_get_expr(i.indpred, i.indrelid), '') as source,
    '(' || pg_get_indexdef(i.indexrelid, one.at::int, false) || ')' || coalesce(' collate ' || nullif(one.sorted_by, 0)::regcollation, '') as key,
    format('operator(%I.%s)', n.nspname, o.oprname) as before, one.options & 2 <> 0 as "nullsFirst"
  from pg_index i, unnest(i.indcollation::oid[], i.indclass::oid[], i.indoption::int2[])
      with ordinality as one (sorted_by, operators, options, at), pg_opclass c, pg_amop a, pg_operator o, pg_namespace n
  where i.indexrelid = $1 and c.oid = one.operators and a.amopfamily = c.opcfamily and a.amoplefttype = c.opcintype
    and a.amoprighttype = c.opcintype and a.amopstrategy = case one.options & 1 when 1 then 5 else 1 end
    and o.oid = a.amopopr and n.oid = o.oprnamespace
  order by one.at`;

/** Planner settings that leave an index scan as the only way to get sorted rows. */
const forceIndexScan = `set enable_seqscan = off; set enable_bitmapscan = off; set enable_sort = off; set enable_incremental_sort = off;
  set max_parallel_workers_per_gather = 0`;

/**
 * Checks an index by reading the rows in index order and comparing neighbours under this member's collation. Unlike amcheck, it does not
 * see entries of dead rows, and PostgreSQL may scan another index with the same keys and locale. Returns `unread` if the plan sorts the
 * rows itself, which proves nothing.
 */
export async function compareNeighbours(
  { query }: Session,
  read: ReadTable,
  index: number,
): Promise<'right' | 'wrong' | 'unread'> {
  const found = keys.parse(await query(keysOf, [index]));
  const [{ source }] = found;
  const [own, last] = [(at: number) => `own_${String(at)}`, (at: number) => `last_${String(at)}`];
  const order = found.map(
    ({ before, nullsFirst }, at) => `${own(at)} using ${before} nulls ${nullsFirst ? 'first' : 'last'}`,
  );
  // Build the SQL condition for two adjacent rows that are out of order. The first index key in which they differ decides; if one value is
  // null, the index's NULLS FIRST or LAST setting decides.
  const isWrong = found.reduceRight(
    (next, { before, nullsFirst }, at) =>
      `(coalesce(${own(at)} ${before} ${last(at)}, ${nullsFirst ? last(at) : own(at)} is not null)
        or ${own(at)} is not distinct from ${last(at)} and ${next})`,
    'false',
  );
  const statement = `select to_json(exists (select from (
    select *, lag(true) over sorted as follows, ${found.map((_, at) => `lag(${own(at)}) over sorted as ${last(at)}`).join(', ')}
    from (select ${found.map(({ key }, at) => `${key} as ${own(at)}`).join(', ')} from only ${source}) one
    window sorted as (order by ${order.join(', ')})) two where follows and ${isWrong})) as wrong`;
  await query(forceIndexScan);
  const plan = JSON.stringify(await read(`explain (format json) ${statement}`));
  if (!/"Index (?:Only )?Scan"/.test(plan) || /"(?:Incremental )?Sort"/.test(plan)) return 'unread';
  return z.boolean().parse(await read(statement)) ? 'wrong' : 'right';
}
