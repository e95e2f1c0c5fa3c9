import { z } from 'zod';
import type { ReadTable } from './safe-reads.js';
import type { Session } from './session.js';

/**
 * The keys of the GIN, GiST and BRIN index `i` that are arranged in the order of a locale: those of arrays in GIN, and the text classes of
 * btree_gin, btree_gist and BRIN. Trigrams, full-text search, hash and SP-GiST do not depend on that order.
 */
export const localeKeys = `unnest(i.indcollation::oid[], i.indclass::oid[]) with ordinality as one (sorted_by, operators, at)
  join pg_collation l on l.oid = one.sorted_by and l.collname not in ('C', 'POSIX', 'ucs_basic')
  join pg_opclass o on o.oid = one.operators and o.opcname ~ '^(gist_)?(array|text|varchar|bpchar|name)(_minmax)?_ops$'`;

const listKeys = `select i.indrelid::regclass::text as table, coalesce(pg_get_expr(i.indpred, i.indrelid), 'true') as condition,
    format('(%s) collate %s', pg_get_indexdef(i.indexrelid, one.at::int, false), one.sorted_by::regcollation) as key,
    o.opcname = 'array_ops' as "isArray", o.opcname !~ 'minmax' as "isCheckable",
    array(select relname::text from pg_index other join pg_class c on c.oid = other.indexrelid join pg_am a on a.oid = c.relam
      where other.indrelid = i.indrelid and (c.oid = i.indexrelid or a.amname = 'btree')) as witnesses
  from pg_index i, ${localeKeys} where i.indexrelid = $1`;

const keys = z.array(
  z.object({
    table: z.string(),
    condition: z.string(),
    key: z.string(),
    isArray: z.boolean(),
    /** False for BRIN, in which each lookup may read the whole table. */
    isCheckable: z.boolean(),
    /** The indexes whose lookups prove the order: this one, and the B-trees, which amcheck verifies on the same values. */
    witnesses: z.array(z.string()),
  }),
);

/** Planner settings that prefer an index for every lookup. The cost of the one sequential scan would otherwise turn on the JIT compiler. */
const preferIndex = `set enable_seqscan = off; set enable_bitmapscan = on; set enable_sort = on; set jit = off;
  set max_parallel_workers_per_gather = 0`;

/**
 * Checks a GIN or GiST index, which amcheck cannot do before PostgreSQL 18: a lookup of each value must find all rows that have it. Returns
 * `unread` if the lookups would take too long, or would use an index that proves nothing.
 */
export async function lookUpKeys(
  { query }: Session,
  read: ReadTable,
  index: number,
): Promise<'right' | 'wrong' | 'unread'> {
  const found = keys.parse(await query(listKeys, [index]));
  if (found.some(({ isCheckable }) => !isCheckable)) return 'unread';
  await query(preferIndex);
  for (const one of found) {
    const statement = buildLookups(one);
    const used = listLookupIndexes(await read(`explain (format json) ${statement}`));
    if (!used.some((name) => one.witnesses.includes(name))) return 'unread';
    if (z.boolean().parse(await read(statement))) return 'wrong';
  }
  return 'right';
}

/** One statement, so that the table and the lookups have the same snapshot. */
function buildLookups({ table, condition, key, isArray }: z.infer<typeof keys>[number]): string {
  const rows = `from only ${table} where (${condition})`;
  const [values, lookup] = isArray
    ? [`unnest(${key})`, `${key} @> array[moult_keys.moult_value]`]
    : [key, `${key} = moult_keys.moult_value`];
  return `select to_json(exists (select from (
      select moult_value, count(distinct moult_row) as moult_rows
      from (select ctid as moult_row, ${values} as moult_value ${rows}) one
      where moult_value is not null group by moult_value offset 0) moult_keys
    where moult_rows <> (select count(*) ${rows} and ${lookup}))) as wrong`;
}

/** The names of the indexes in which a plan looks up the values. */
function listLookupIndexes(plan: unknown): readonly string[] {
  if (typeof plan !== 'object' || plan === null) return [];
  const { 'Index Name': name, 'Index Cond': condition } = plan as Record<string, unknown>;
  const own = typeof name === 'string' && String(condition).includes('moult_keys.moult_value') ? [name] : [];
  return [...own, ...Object.values(plan).flatMap(listLookupIndexes)];
}
