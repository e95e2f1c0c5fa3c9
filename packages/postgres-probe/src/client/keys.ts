import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { type DatabaseAccess, runInSession, type Session, type SessionOptions } from './session.js';

/** A row of the table `moult.keys`. */
export interface KeyValue {
  readonly key: string;
  readonly value: string;
  /** The WAL position just before the row was written, in bytes. */
  readonly position: number;
}

const rows = z.array(
  z.object({ key: z.string(), value: z.string(), position: z.string().transform(Number) }),
);
const begun = z.tuple([z.object({ pid: z.number().int(), absent: z.boolean() })]);
const columns = `key, value, (position - '0/0')::text as position`;

/** Inserts or overwrites a key. Resolves when the commit is acknowledged. */
export function writeKey(
  access: DatabaseAccess,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  options: SessionOptions,
): Promise<void> {
  return runChange(access, options, async (query) => {
    await query(
      `insert into moult.keys (key, value) values ($1, $2)
       on conflict (key) do update set value = excluded.value, position = excluded.position`,
      [key, value],
    );
  });
}

/** Inserts a key unless it exists, and returns the stored row. */
export function writeKeyOnce(
  access: DatabaseAccess,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
  options: SessionOptions,
): Promise<KeyValue | null> {
  return runChange(access, options, async (query) => {
    await query('insert into moult.keys (key, value) values ($1, $2) on conflict do nothing', [key, value]);
    const [row] = rows.parse(await query(`select ${columns} from moult.keys where key = $1`, [key]));
    return row ?? null;
  });
}

/** Deletes a key. A missing key is not an error. */
export function deleteKey(access: DatabaseAccess, key: string, options: SessionOptions): Promise<void> {
  return runChange(access, options, async (query) => {
    await query('delete from moult.keys where key = $1', [key]);
  });
}

/** Reads all keys with a prefix from this member's own data. */
export async function readKeys({ query }: Session, prefix: string): Promise<readonly KeyValue[]> {
  const [table] = await query(`select to_regclass('moult.keys') is not null as there`);
  if (!z.object({ there: z.boolean() }).parse(table).there) return [];
  return rows.parse(
    await query(`select ${columns} from moult.keys where starts_with(key, $1) order by key`, [prefix]),
  );
}

/**
 * Runs a change, and terminates its backend if the call fails. A commit that waits for a synchronous standby keeps its connection after the
 * client has left, so a few minutes of retries would exhaust max_connections.
 */
async function runChange<T>(
  access: DatabaseAccess,
  options: SessionOptions,
  change: (query: Session['query']) => Promise<T>,
): Promise<T> {
  const waits: { pid: number | null } = { pid: null };
  try {
    return await runInSession(access, options, async ({ query }) => {
      const [{ pid, absent }] = begun.parse(
        await query(`select pg_backend_pid() as pid, to_regclass('moult.keys') is null as absent`),
      );
      waits.pid = pid;
      if (absent) await createTable(query);
      const result = await change(query);
      waits.pid = null;
      return result;
    });
  } catch (error) {
    if (waits.pid !== null) await endSession(access, waits.pid, options);
    throw error;
  }
}

async function createTable(query: Session['query']): Promise<void> {
  await query('create schema if not exists moult');
  await query(`create table if not exists moult.keys (
    key text primary key, value text not null, position pg_lsn not null default pg_current_wal_insert_lsn())`);
}

/** How long a failed call waits for the termination of its backend (ms): about one login on a busy member. */
const closeMs = 500;

/** The deadline of the termination itself (ms), which continues in the background. It covers a login from far away. */
const terminateMs = 10_000;

async function endSession(access: DatabaseAccess, pid: number, { asked }: SessionOptions): Promise<void> {
  // Ignore errors: the session may have ended already, or the member may be down.
  const ending = runInSession(access, { deadlineMs: terminateMs, asked }, ({ query }) =>
    query('select pg_terminate_backend($1)', [pid]),
  ).catch(() => undefined);
  await Promise.race([ending, sleep(closeMs, undefined, { ref: false })]);
}
