import { z } from 'zod';
import { buildDatabaseLoop, singleUserSettings } from './recovered-copy.js';
import type { RestoredMembers } from './restored-members.js';

/**
 * The file in a copy's data directory that lists what the restore has disabled. Each line has a database's name and the SQL that enables
 * one subscription or job again, both in Base64.
 */
const recordFile = 'moult-disabled';

/** Disables this database's subscriptions, and returns one line of SQL for each. They lose their slot names too, or DROP SUBSCRIPTION would drop the slot at the publisher. */
const disableSubscriptions = `update pg_subscription changed set subenabled = false, subslotname = null
  from pg_subscription original
  where original.oid = changed.oid and original.subslotname is not null
    and original.subdbid = (select oid from pg_database where datname = current_database())
  returning concat_ws(' ',
    format('alter subscription %I set (slot_name = %L);', original.subname, original.subslotname),
    case when original.subenabled then format('alter subscription %I enable;', original.subname) end)`;

/**
 * The extensions whose workers act by themselves. `disable` switches off the active rows of `table`. `enable` is the format of the statement
 * that switches one row on again; its arguments are the table, the extension's schema, and the row's `key`.
 */
const extensions = [
  {
    name: 'pg_cron',
    table: 'job',
    key: 'jobid',
    disable: 'active = false where active',
    enable: 'update %1$s set active = true where jobid = %3$s;',
  },
  {
    name: 'pg_partman',
    table: 'part_config',
    key: 'parent_table',
    disable: "automatic_maintenance = 'off' where automatic_maintenance = 'on'",
    enable: "update %1$s set automatic_maintenance = 'on' where parent_table = %3$L;",
  },
  {
    name: 'pglogical',
    table: 'subscription',
    key: 'sub_name',
    disable: 'sub_enabled = false where sub_enabled',
    enable: 'select %2$s.alter_subscription_enable(%3$L);',
  },
  {
    name: 'timescaledb',
    table: 'bgw_job',
    key: 'id',
    disable: 'scheduled = false where scheduled',
    enable: 'select %2$s.alter_job(%3$s, scheduled => true);',
  },
];

const quoteText = (text: string): string => `$text$${text}$text$`;

const extensionRows = extensions
  .map(({ name, table, key, disable, enable }) => [name, table, key, disable, enable].map(quoteText))
  .map((row) => `(${row.join(', ')})`)
  .join(', ');

/**
 * One UPDATE for each of these extensions in this database. Tables are found through their extension, because their schemas vary. Safety
 * rule: an application's table is only named, because its owner can attach functions to an UPDATE, and they would run as the superuser.
 */
const listExtensionUpdates = `select case when (select rolsuper from pg_roles where oid = member.relowner)
    then format('update %s set %s returning format(%L, %L, %L, %I)',
      member.oid::regclass, known.disable, known.enable, member.oid::regclass, extnamespace::regnamespace, known.key)
    else format('select %L::text', '-- not disabled, because an application owns the extension: ' || extname) end
  from (values ${extensionRows}) known (extension, name, key, disable, enable)
  join pg_extension on extname = known.extension
  join pg_depend on refobjid = pg_extension.oid and classid = 'pg_class'::regclass and deptype = 'e'
  join pg_class member on member.oid = objid and relname = known.name and relkind = 'r'`;

/** Runs the UPDATE in place of `%s`, and records the statements that it returns. SQL_ASCII may hold bytes that cannot be converted. */
const recordUpdate = `copy (
  with disabled (statement) as (%s)
  select translate(encode(convert_to(current_database(), getdatabaseencoding()), 'base64'), chr(10), ''),
    translate(encode(convert_to(statement, encoding), 'base64'), chr(10), '')
  from disabled, (select case getdatabaseencoding() when 'SQL_ASCII' then 'SQL_ASCII' else 'UTF8' end::name) target (encoding)
) to program 'cat >>${recordFile} && sync ${recordFile} .'`;

/** Each change is recorded before it commits, so that an interrupted script loses no record. A database may lack PL/pgSQL. */
export const buildDisableSql =
  (): string => `create extension if not exists plpgsql; do $$ declare change text; begin
  set local session_replication_role = replica;
  for change in select ${quoteText(disableSubscriptions)} union all ${listExtensionUpdates}
  loop execute format(${quoteText(recordUpdate)}, change); end loop;
end $$`;

/**
 * Shell code for postgres that disables the subscriptions and scheduled jobs of the stopped copy in `$copy`, with the binaries in
 * `$programs`. Safety rule: a copy does not consume or drop its source's replication slots, and runs none of its jobs a second time.
 * Idempotent.
 */
export function buildDisableScript(): string {
  return `cd "$copy/.."
run_in() { "$programs/postgres" --single -D "$copy" ${singleUserSettings} -- "$1" >/dev/null; }
${buildDatabaseLoop(buildDisableSql())}
rm databases`;
}

/** Shell code that deletes the record which the data in `$copy` has inherited, if its source was a copy too. */
export function buildRecordRemoval(): string {
  return `rm -f "$copy/${recordFile}"`;
}

const recordRows = z.array(z.object({ content: z.string() }));

const decode = (text: string): string => Buffer.from(text, 'base64').toString();

/** The lines that say what the restore has disabled in a copy, with the SQL that enables exactly that again. */
export async function describeDisabledAutomation({
  nodes,
  query,
}: Pick<RestoredMembers, 'nodes' | 'query'>): Promise<readonly string[]> {
  const read = `select pg_read_file(name) as content from pg_ls_dir('.') name where name = '${recordFile}'`;
  const rows = recordRows.parse((await Promise.all(nodes.map((node) => query(node, read)))).flat());
  // Every member has cloned the record, and a repeated script may have written a line twice.
  const lines = new Set(rows.flatMap(({ content }) => content.split('\n')).filter((line) => line !== ''));
  const statements = new Map<string, readonly string[]>();
  for (const line of lines) {
    const [database = '', statement = ''] = line.split('\t').map(decode);
    statements.set(database, [...(statements.get(database) ?? []), statement]);
  }
  if (statements.size === 0) return [];
  return [
    'These subscriptions and scheduled jobs are disabled in this copy. If it replaces its source, stop the source, and then enable them:',
    ...[...statements].flatMap(([database, own]) => [
      `-- in the database ${JSON.stringify(database)}`,
      ...own,
    ]),
  ];
}
