import { z } from 'zod';
import { type InDatabase, listDatabases } from './databases.js';
import type { Session } from './session.js';

/**
 * Prepares a database for the index check. Idempotent. Everything is in `pg_catalog`, because a database's owner can rename any other
 * schema, or create it first. A function cannot leave the role of a `security definer` function, as it can after `SET ROLE`. The
 * function joins the extension, because `pg_dump` and `pg_upgrade` would otherwise omit it but keep its privileges, and fail to restore them.
 */
const prepareDatabase = `do $$ begin
  create extension if not exists amcheck schema pg_catalog;
  alter extension amcheck set schema pg_catalog;
  if to_regrole('moult_reader') is null then
    create role moult_reader bypassrls in role pg_read_all_data;
  end if;
  if to_regprocedure('pg_catalog.moult_read(text)') is null then
    create function pg_catalog.moult_read(statement text, out result json)
      language plpgsql security definer set search_path = pg_catalog, pg_temp
      as 'begin execute statement into result; end';
    alter function pg_catalog.moult_read owner to moult_reader;
    revoke all on function pg_catalog.moult_read from public;
    alter extension amcheck add function pg_catalog.moult_read(text);
  end if;
end $$`;

/** Overrides what a database's owner may have set. The standbys replay the change long before their next check. */
export const ownSettings = `set role none; set search_path = pg_catalog, pg_temp; set default_transaction_read_only = off;
  set statement_timeout = 0; set synchronous_commit = local`;

/** Prepares every database of a primary. One that fails does not stop a run, because an index check there names what it lacks. */
export async function prepareDatabases(inDatabase: InDatabase): Promise<void> {
  const prepare = async ({ query }: Session): Promise<void> => {
    await query(ownSettings);
    await query(prepareDatabase);
  };
  for (const name of await inDatabase(listDatabases)) await inDatabase(prepare, name).catch(() => undefined);
}

/** The SQL condition that only a superuser can rename the schema `n`, or replace an object in it. */
export const isTrustedSchema = `(select rolsuper from pg_roles where oid = case n.nspowner::regrole::text
  when 'pg_database_owner' then (select datdba from pg_database where datname = current_database()) else n.nspowner end)`;

/**
 * The planner evaluates parts of the expressions of all indexes and statistics of a table. This finds those that use anything that an
 * application has defined, apart from enums.
 */
const usesForeignCode = `exists (select from pg_depend d
  left join pg_proc p on d.refclassid = 'pg_proc'::regclass and p.oid = d.refobjid
  left join pg_operator r on d.refclassid = 'pg_operator'::regclass and r.oid = d.refobjid
  left join pg_type t on d.refclassid = 'pg_type'::regclass and t.oid = d.refobjid and t.typtype <> 'e'
  join pg_roles owner on owner.oid = coalesce(p.proowner, r.oprowner, t.typowner) and not owner.rolsuper
  where (d.classid, d.objid) in (
    select 'pg_class'::regclass::oid, indexrelid from pg_index where indrelid = c.oid
    union all select 'pg_statistic_ext'::regclass::oid, oid from pg_statistic_ext where stxrelid = c.oid))`;

const describeTable = `select ${usesForeignCode} as "usesForeignCode",
    (select rolsuper from pg_roles where rolname = session_user)
      and not ((select rolsuper from pg_roles where oid = c.relowner) and ${isTrustedSchema}) as "needsReader",
    to_regprocedure('pg_catalog.moult_read(text)') is not null as "hasReader"
  from pg_index i join pg_class c on c.oid = i.indrelid join pg_namespace n on n.oid = c.relnamespace where i.indexrelid = $1`;

const tables = z.tuple([
  z.object({ usesForeignCode: z.boolean(), needsReader: z.boolean(), hasReader: z.boolean() }),
]);

/** Runs a statement on an index's table, and returns its only value, which must be JSON. */
export type ReadTable = (statement: string) => Promise<unknown>;

/**
 * Returns the way to read the table of an index, or why there is none. Safety rule: no function of an application runs as the superuser.
 * An application can add such a function after this check, or swap the table for a view, so its tables are read as `moult_reader`.
 */
export async function openTable(
  session: Session,
  index: number,
): Promise<ReadTable | 'foreign-code' | 'no-reader'> {
  const [table] = tables.parse(await session.query(describeTable, [index]));
  if (table.usesForeignCode) return 'foreign-code';
  if (table.needsReader && !table.hasReader) return 'no-reader';
  return async (statement) => {
    // The rollback also undoes the settings that a function has changed. Check constraints may call functions too.
    await session.query('begin read only; set local constraint_exclusion = off');
    const [row] = await (table.needsReader
      ? session.query('select pg_catalog.moult_read($1)', [statement])
      : session.query(statement));
    await session.query('rollback');
    return Object.values(row ?? {})[0] as unknown;
  };
}
