import type { ImageRequirement } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { type InDatabase, listDatabases } from './databases.js';
import { PostgresRefused } from './refusal.js';
import type { Session } from './session.js';

const tests = z.array(z.object({ name: z.string(), statement: z.string() }));

/** The files that a database's own objects (oids from 16384) need, each with a statement that opens it. Replaying WAL opens none of them. */
const databaseTests = `select format('library %s in database %I', probin, current_database()) as name, format('load %L', probin) as statement
    from pg_proc p join pg_language l on l.oid = prolang where lanname = 'c' and p.oid >= 16384
  union select format('dictionary %s in database %I', oid::regdictionary, current_database()), format('select ts_lexize(%s, %L)', oid, 'a')
    from pg_ts_dict where oid >= 16384
  order by name`;

/** The first program of `archive_command`, which only a primary runs. A bare name is searched in systemd's default PATH. */
const archiveTest = `select format('program %s of archive_command', program) as name,
    format('select pg_stat_file(%L)', coalesce((select min(folder || program)
      from unnest('{/usr/local/sbin/,/usr/local/bin/,/usr/sbin/,/usr/bin/,/bin/}'::text[]) folder
      where (pg_stat_file(folder || program, true)).size is not null), program)) as statement
  from substring(current_setting('archive_command') from '^ *([[:alnum:]_./-]+)(?: |$)') program where program is not null`;

/** SQLSTATEs that say nothing about the image: a lost connection, a dropped database, a conflict, a shortage, a lock or a cancellation. */
const inconclusive = /^(?:08|3D|40|53|55P03|57)/;

/** Tests the files that the data needs from a member's image, in every database. It works on a standby. */
export async function testRequirements(inDatabase: InDatabase): Promise<readonly ImageRequirement[]> {
  const found: ImageRequirement[] = [];
  const attempt = async (name: string, work: Promise<unknown>): Promise<void> => {
    try {
      await work;
      found.push({ name });
    } catch (error) {
      if (!(error instanceof PostgresRefused) || inconclusive.test(error.code)) throw error;
      found.push({ name, problem: error.says });
    }
  };
  const runTests = async ({ query }: Session, list: string): Promise<void> => {
    // This session is the superuser's, so functions of a database's owner must not shadow the built-in ones.
    await query('set search_path = pg_catalog');
    for (const { name, statement } of tests.parse(await query(list))) await attempt(name, query(statement));
  };
  await inDatabase((session) => runTests(session, archiveTest));
  // The login is a test too: it fails if the image lacks the database's locale or a library of its session_preload_libraries.
  for (const name of await inDatabase(listDatabases))
    await attempt(
      `access to database ${name}`,
      inDatabase((session) => runTests(session, databaseTests), name),
    );
  return found;
}
