import { memberDeadlineMs } from '@moult/member-probe/internal';
import type { ClusterConnection, DefinedSettings, OverrideSource, SettingOverride } from '@moult/service';
import { z } from 'zod';
import { openPatroni, resolveDatabaseAccess } from '../client/member.js';
import { readPatroniSettings } from '../client/patroni.js';
import { runInSession } from '../client/session.js';
import { formatPsql, formatReset } from '../health/printed-commands.js';
import { isOnCommandLine, listStoredParameters } from './read-settings.js';
import { formatValue, parseSettings, type Values } from './wanted-settings.js';

/** A member's own time for one query (ms). */
const queryMs = 10_000;

/** The values that `ALTER SYSTEM` has stored on this member, whether or not it has loaded them. */
const alteredSystem = `select distinct on (lower(name)) lower(name) as name, setting as value from pg_file_settings
  where sourcefile like '%.auto.conf' order by lower(name), seqno desc`;

/** The values for all roles in all databases. Those for one role or database are meant to differ from the cluster's. */
const alteredRoles = `select lower(split_part(entry, '=', 1)) as name, substr(entry, strpos(entry, '=') + 1) as value
  from pg_db_role_setting, unnest(setconfig) as entry where setdatabase = 0 and setrole = 0`;

const imageParameters = `select coalesce(pg_read_file('/run/postgres/patroni.json', 0, 1000000, true)::jsonb
  #> '{postgresql,parameters}', '{}') as parameters`;

const rowsSchema = z.array(z.object({ name: z.string(), value: z.string() }));
const imageSchema = z.tuple([z.object({ parameters: z.record(z.string(), z.unknown()) })]);

/** The ways to change the parameters of a running cluster. */
export const overrides: readonly OverrideSource[] = [
  {
    name: 'ALTER SYSTEM',
    scope: 'member',
    read: async (connection, node, settings) =>
      (await readDifferences(connection, node, settings, alteredSystem))
        .filter(({ setting }) => !isOnCommandLine(setting))
        .map((one) => ({ ...one, remedy: adviseReset(one.setting) })),
  },
  {
    name: 'ALTER ROLE ALL',
    scope: 'cluster',
    read: async (connection, node, settings) =>
      (await readDifferences(connection, node, settings, alteredRoles)).map((one) => ({
        ...one,
        remedy: `To remove the value, run on the primary: ${formatPsql('created', '-c', `ALTER ROLE ALL RESET ${one.setting}`)}`,
      })),
  },
  {
    name: "Patroni's dynamic configuration",
    scope: 'cluster',
    isPlanned: true,
    canOverride: ({ cluster }) => Object.keys(cluster).length > 0,
    read: readPatroniDifferences,
  },
];

/** A restore turns archiving off, because the data would otherwise write into the archive of its source. */
function adviseReset(setting: string): string {
  const command = `run there: ${formatReset(setting)}`;
  return setting === 'archive_mode'
    ? `If the data was restored, first give archive_command a new location. To remove the value, ${command}`
    : `To remove the value, ${command}`;
}

/** Compares the values that a query lists with those of the definition, or else with those that the image has generated. */
async function readDifferences(
  connection: ClusterConnection,
  node: string,
  { service, cluster }: DefinedSettings,
  query: string,
): Promise<readonly SettingOverride[]> {
  const asked = { member: node, question: 'PostgreSQL, overrides' };
  const { rows, image } = await runInSession(
    await resolveDatabaseAccess(connection, node),
    { asked, deadlineMs: memberDeadlineMs(connection, queryMs) },
    async (session) => ({
      rows: rowsSchema.parse(await session.query(query)),
      image: imageSchema.parse(await session.query(imageParameters))[0].parameters,
    }),
  );
  const configured = [image, parseSettings(cluster).parameters, service].flatMap((one) =>
    Object.entries(one),
  );
  return listDifferences(
    Object.fromEntries(configured.map(([name, value]) => [name.toLowerCase(), formatValue(name, value)])),
    Object.fromEntries(rows.map(({ name, value }) => [name, formatValue(name, value)])),
  );
}

async function readPatroniDifferences(
  connection: ClusterConnection,
  node: string,
  { cluster }: DefinedSettings,
): Promise<readonly SettingOverride[]> {
  const limits = { deadlineMs: memberDeadlineMs(connection, queryMs) };
  const config = await readPatroniSettings(await openPatroni(connection, node), limits);
  const { parameters, timeouts } = parseSettings(cluster);
  const storedTimeouts = Object.entries(config).filter(([name]) => Object.hasOwn(timeouts, name));
  const stored = [...Object.entries(listStoredParameters(config)), ...storedTimeouts];
  return listDifferences(
    { ...parameters, ...timeouts },
    Object.fromEntries(stored.map(([name, value]) => [name.toLowerCase(), formatValue(name, value)])),
  ).map((one) => ({ ...one, remedy: 'The next apply stores the value of clusterSettings.' }));
}

function listDifferences(wanted: Values, running: Values): readonly SettingOverride[] {
  return Object.entries(wanted).flatMap(([setting, configured]) => {
    const value = Object.hasOwn(running, setting) ? running[setting] : undefined;
    return value === undefined || normalize(value) === normalize(configured)
      ? []
      : [{ setting, value, configured }];
  });
}

/** PostgreSQL stores a boolean as it was written. */
function normalize(value: string): string {
  return value.replace(/^(on|true|yes)$/i, 'on').replace(/^(off|false|no)$/i, 'off');
}
