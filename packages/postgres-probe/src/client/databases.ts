import { z } from 'zod';
import type { Session } from './session.js';

/** Runs work in a new session with a database; by default with the client's own. */
export type InDatabase = <T>(work: (session: Session) => Promise<T>, database?: string) => Promise<T>;

const names = z.array(z.object({ name: z.string() }));

/** Lists the databases that accept connections. DROP DATABASE first sets the connection limit to -2. */
export async function listDatabases({ query }: Session): Promise<readonly string[]> {
  await query('set search_path = pg_catalog');
  const rows = await query(
    'select datname as name from pg_database where datallowconn and datconnlimit <> -2',
  );
  return names.parse(rows).map(({ name }) => name);
}
