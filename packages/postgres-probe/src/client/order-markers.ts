import { escapeLiteral } from 'pg';
import { z } from 'zod';
import type { Session } from './session.js';

const application = 'moult-index-check';

/** The first key of the advisory locks of index checks: "moul" in ASCII. */
const lockClass = 0x6d6f756c;

/**
 * The SQL expression for the file that marks an index as checked. A standby can write no table, and PostgreSQL deletes its temporary files
 * whenever it starts, so a marker never outlives the image that it speaks for. A rebuilt index has another path.
 */
function markerOf(index: string): string {
  return `current_setting('data_directory') || '/base/pgsql_tmp/pgsql_tmp.moult.' || translate(pg_relation_filepath(${index}::regclass), '/', '.')`;
}

/** The SQL condition that an index was checked in the last two days. Older markers say too little about today's rows. */
export function isMarked(index: string): string {
  return `coalesce((pg_stat_file(${markerOf(index)}, true)).modification > now() - interval '2 days', false)`;
}

/** Prepares a session for markers. PostgreSQL creates their folder when a query first spills to disk. */
export const prepareMarkers: string = [
  `set application_name = '${application}'`,
  `set lock_timeout = 0`,
  `set local temp_tablespaces = ''; set local work_mem = 64; select count(*) from pg_catalog.generate_series(1, 10000)`,
].join('; ');

/**
 * Evaluates `check` and then marks the index, in one statement that the server completes even if Moult is killed. The next process waits at
 * the lock and finds the marker, so not even the running index is read twice. `check` may change `search_path` for its own duration.
 */
export async function checkAndMark({ query }: Session, index: number, check: string): Promise<void> {
  const oid = `${String(index)}::oid`;
  const block = `begin
    perform pg_advisory_xact_lock(${String(lockClass)}, ${oid}::int);
    if ${isMarked(oid)} then return; end if;
    perform ${check};
    set local search_path = pg_catalog;
    execute pg_catalog.format('copy (select where false) to %L', ${markerOf(oid)});
  end`;
  await query(`do ${escapeLiteral(block)}`);
}

/**
 * The CPU time (s) of the running index checks, from `utime` and `stime` of proc_pid_stat(5). It is their only sign of progress within one
 * index, because amcheck reports none.
 */
export async function readCheckSeconds({ query }: Session): Promise<number> {
  const [row] = await query(`select coalesce(sum(stat[14]::int8 + stat[15]::int8), 0)::int / 100 as seconds
    from pg_stat_activity, string_to_array(pg_read_file('/proc/' || pid || '/stat', 0, 1024, true), ' ') stat
    where application_name = '${application}'`);
  return z.object({ seconds: z.number() }).parse(row).seconds;
}
