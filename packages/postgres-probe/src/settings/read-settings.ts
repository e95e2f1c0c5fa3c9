import { travelMs } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { readLogicalSlots } from '../client/logical-slots.js';
import { resolveDatabaseAccess, openPatroni } from '../client/member.js';
import { type ClusterSettings, readPatroniSettings, readPatroniStatus } from '../client/patroni.js';
import { runInSession, type Session } from '../client/session.js';
import type { SlotHolder } from '../slots/risks.js';
import { formatValue, isControlled, type Values } from './wanted-settings.js';

/** What one member reports about a parameter. */
export interface ParameterState {
  /** When the parameter can change, as in `pg_settings`. Null if the member does not know it, as before its library is loaded. */
  readonly context: string | null;
  /** The source that takes precedence over the cluster's value, if there is one. */
  readonly overriddenBy: 'ALTER SYSTEM' | 'the image' | null;
  /** The value in `postgresql.conf`, if the member could not apply it. */
  readonly unapplied: string | null;
}

/** A member's running settings. */
export interface MemberValues extends SlotHolder {
  /** The effective values of the wanted parameters. An unset one is omitted. */
  readonly values: Values;
  readonly parameters: Readonly<Record<string, ParameterState>>;
  /** The parameters that Patroni would change with a restart. */
  readonly pendingRestart: readonly string[];
  /** How much of each limit is in use. */
  readonly needed: Readonly<Record<string, number>>;
  readonly databases: readonly string[];
  readonly maxSlots: number;
  readonly major: number;
}

/** The settings of a cluster. */
export interface ClusterValues {
  readonly members: readonly MemberValues[];
  readonly primary: MemberValues;
  /** Patroni's dynamic configuration, as the primary has loaded it. */
  readonly config: ClusterSettings;
}

/**
 * `loaded` is the text in `postgresql.conf`, once the server has read that file and applied the line. It shows that a value is in effect
 * although PostgreSQL prints it in another notation. `needed` has the lowest limits with which the member would start and readmit its clients.
 */
const valuesQuery = `select not pg_is_in_recovery() as "isPrimary", current_setting('server_version_num')::int / 10000 as major,
  current_setting('max_replication_slots')::int as "maxSlots", array(select datname::text from pg_database where datallowconn) as databases,
  (select coalesce(json_agg(json_build_object('name', wanted, 'context', own.context, 'setting', own.setting,
      'shown', current_setting(wanted, true), 'isAltered', coalesce(file.sourcefile like '%.auto.conf', false),
      'isOfImage', exists (select from jsonb_object_keys(image) as key where lower(key) = wanted),
      'loaded', case when file.applied and own.pending_restart is not true and pg_conf_load_time() >= (pg_stat_file(file.sourcefile)).modification
        then file.setting end,
      'unapplied', case when file.error is not null then file.setting end)), '[]')
    from unnest($1::text[]) as wanted
      left join pg_settings own on lower(own.name) = wanted
      left join (select distinct on (lower(name)) * from pg_file_settings order by lower(name), seqno desc) file on lower(file.name) = wanted,
      coalesce(pg_read_file('/run/postgres/patroni.json', 0, 1000000, true)::jsonb #> '{postgresql,parameters}', '{}') as image) as parameters,
  json_build_object(
    'max_connections', (select count(*) from pg_stat_activity where backend_type = 'client backend'),
    'max_prepared_transactions', (select count(*) from pg_prepared_xacts),
    'max_wal_senders', (select count(*) from pg_stat_replication),
    'max_replication_slots', greatest((select count(*) from pg_replication_slots), (select count(*) from pg_replication_origin))) as needed`;

const text = z.string().nullable();

const parameterRow = z.object({
  name: z.string(),
  context: text,
  setting: text,
  shown: text,
  loaded: text,
  unapplied: text,
  isAltered: z.boolean(),
  isOfImage: z.boolean(),
});

const valuesRow = z.object({
  isPrimary: z.boolean(),
  major: z.number(),
  maxSlots: z.number(),
  databases: z.array(z.string()),
  parameters: z.array(parameterRow),
  needed: z.record(z.string(), z.number()),
});

const storedSchema = z.object({ postgresql: z.object({ parameters: z.record(z.string(), z.unknown()) }) });

/** The deadline of one query or request (ms). */
export function settingsDeadlineMs(connection: ClusterConnection): number {
  return 10_000 + travelMs(connection);
}

/** Runs `work` in a new session on a member, which has the settings that the server loaded last. */
export async function runInNewSession<Value>(
  connection: ClusterConnection,
  node: string,
  work: (session: Session) => Promise<Value>,
): Promise<Value> {
  const asked = { member: node, question: 'PostgreSQL, settings' };
  return runInSession(
    await resolveDatabaseAccess(connection, node),
    { asked, deadlineMs: settingsDeadlineMs(connection) },
    work,
  );
}

/** Reads the wanted parameters and the logical slots from every member. Rejects if one does not respond, or none is the primary. */
export async function readSettings(connection: ClusterConnection, wanted: Values): Promise<ClusterValues> {
  const members = await Promise.all(connection.nodes.map((node) => readMember(connection, node, wanted)));
  const primary = members.find(({ isPrimary }) => isPrimary);
  if (primary === undefined) throw new Error('no member is the primary');
  return {
    members,
    primary,
    config: await readPatroniSettings(await openPatroni(connection, primary.node), {
      deadlineMs: settingsDeadlineMs(connection),
    }),
  };
}

async function readMember(
  connection: ClusterConnection,
  node: string,
  wanted: Values,
): Promise<MemberValues> {
  const { row, slots } = await runInNewSession(connection, node, async (session) => ({
    row: valuesRow.parse((await session.query(valuesQuery, [Object.keys(wanted)]))[0]),
    slots: await readLogicalSlots(session),
  }));
  const { pendingRestart = [] } = await readPatroniStatus(await openPatroni(connection, node), {
    deadlineMs: settingsDeadlineMs(connection),
  });
  const values = row.parameters.flatMap((one) => {
    const value = chooseEffectiveValue(one, wanted[one.name]);
    return value === null ? [] : [[one.name, value] as const];
  });
  return {
    ...row,
    ...slots,
    node,
    pendingRestart,
    values: Object.fromEntries(values),
    parameters: Object.fromEntries(row.parameters.map((one) => [one.name, toState(one)])),
  };
}

type ParameterRow = z.infer<typeof parameterRow>;

function chooseEffectiveValue(
  { name, setting, shown, loaded }: ParameterRow,
  wanted: string | undefined,
): string | null {
  if (isControlled(name)) return setting;
  return loaded === wanted ? loaded : shown;
}

/** Whether Patroni passes a parameter on the command line, which no file overrides. The exception can be reloaded. Pure. */
export function isOnCommandLine(name: string): boolean {
  return isControlled(name) && name !== 'wal_keep_size';
}

function toState({ name, context, unapplied, isAltered, isOfImage }: ParameterRow): ParameterState {
  if (isAltered && !isOnCommandLine(name)) return { context, unapplied, overriddenBy: 'ALTER SYSTEM' };
  return { context, unapplied, overriddenBy: isOfImage && !isControlled(name) ? 'the image' : null };
}

/** The parameters in Patroni's dynamic configuration, under the names that they were stored with. Pure. */
export function listStoredParameters(config: ClusterSettings): Values {
  const { parameters = {} } = storedSchema.safeParse(config).data?.postgresql ?? {};
  return Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [name, formatValue(name, value)]),
  );
}
