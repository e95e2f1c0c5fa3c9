import { MemberUnreadable } from '@moult/member-probe';
import { reasonOf } from '@moult/member-probe/internal';
import { z } from 'zod';
import { PostgresRefused } from './refusal.js';
import type { Session, SessionOptions } from './session.js';

/** A standby's WAL receiver. Fields are null if the user may not see them. */
export interface Receiver {
  /** `streaming` while the standby follows its primary. */
  readonly status: string | null;
  readonly timeline: number | null;
  /** The sending member as `host:port`, from the standby's own settings. */
  readonly sender: string | null;
  /**
   * The WAL position that the standby has received and flushed, in bytes. It is at least the replayed one: after a restart, PostgreSQL
   * reports the start of the current WAL file until new WAL arrives.
   */
  readonly received: number | null;
  /** Milliseconds since the sender's last message. An idle primary may send nothing for half a minute. */
  readonly silentMs: number | null;
}

/** The status that a member's PostgreSQL reports about itself. */
export interface DatabaseStatus {
  /** The system identifier, which initdb creates and every replica shares. */
  readonly system: string;
  readonly version: string;
  readonly recovering: boolean;
  readonly timeline: number;
  readonly history: History;
  /** The WAL position in bytes: written on a primary, replayed on a standby. */
  readonly position: number;
  /** `recovery_min_apply_delay` (ms). Omitted if unknown. */
  readonly delayMs?: number;
  readonly receiver: Receiver | null;
  /** The standbys that stream from this member. `sync` is `sync` or `quorum` for those that commits wait for. */
  readonly standbys: readonly {
    readonly name: string;
    readonly state: string | null;
    readonly sync: string | null;
  }[];
  /** The physical replication slots. `wal` is `lost` if a slot's WAL has been removed. */
  readonly slots: readonly { readonly name: string; readonly wal: string | null }[];
  /** Whether `archive_mode` is on, and whether a `restore_command` is set. Omitted if unknown. */
  readonly archivesWal?: boolean;
  readonly restoresWal?: boolean;
  /** On a primary, the absent members whose WAL it has removed without an archive. Older images do not report them. */
  readonly stranded?: readonly string[];
  /** The names of the logical replication slots, except temporary ones. Omitted if unknown. */
  readonly logicalSlots?: readonly string[];
  /** The databases whose recorded collation version, of the database or of collations that columns use, differs from this member's. */
  readonly collations: readonly {
    readonly database: string;
    readonly written: string | null;
    readonly here: string | null;
    /** False if only the version of column collations differs, not that of the database. Omitted if unknown. */
    readonly ofDatabase?: boolean;
  }[];
  /**
   * Whether the image's index rebuilder is connected. While this member is primary, it rebuilds indexes that were built with another
   * collation version. Omitted if unknown.
   */
  readonly rebuildsIndexes?: boolean;
  /** The value of `output_plugin_libraries`. Omitted on a release that lacks it. */
  readonly outputPlugins?: string | undefined;
  /** The settings that let this member lose acknowledged commits, with their values. Omitted if unknown. */
  readonly undurableSettings?: Readonly<Record<string, string>>;
  /** The connections of other clients, and how many ordinary roles may open. Omitted if unknown. */
  readonly connections?: { readonly used: number; readonly limit: number };
  readonly checksums: 'on' | 'off';
  readonly damagedPages: number;
  /** The WAL file whose archiving failed after the last success. Null if there is none or archiving is off. */
  readonly failedArchive?: string | null;
  /** Why the last base backup for point-in-time recovery failed. */
  readonly failedBackup?: string;
  /** Why this member could not write to the archive of point-in-time recovery. Older images do not test that. */
  readonly deniedArchive?: string;
  /**
   * Other major versions whose data files are still on the volume and could be started. Omitted if there are none or the user may not
   * check.
   */
  readonly kept?: readonly number[];
}

const count = z.number().int().nonnegative();
const text = z.string().nullable();

const status: z.ZodType<Omit<DatabaseStatus, 'history' | 'kept'>> = z.object({
  system: z.string(),
  version: z.string(),
  recovering: z.boolean(),
  timeline: count,
  position: count,
  delayMs: count.exactOptional(),
  receiver: z
    .object({
      status: text,
      timeline: count.nullable(),
      sender: text,
      received: count.nullable(),
      silentMs: z.number().nullable(),
    })
    .nullable(),
  standbys: z.array(z.object({ name: z.string(), state: text, sync: text })),
  slots: z.array(z.object({ name: z.string(), wal: text })),
  archivesWal: z.boolean().exactOptional(),
  restoresWal: z.boolean().exactOptional(),
  logicalSlots: z.array(z.string()),
  outputPlugins: z
    .string()
    .nullish()
    .transform((value) => value ?? undefined),
  collations: z.array(z.object({ database: z.string(), written: text, here: text, ofDatabase: z.boolean() })),
  rebuildsIndexes: z.boolean(),
  undurableSettings: z.record(z.string(), z.string()).exactOptional(),
  connections: z.object({ used: count, limit: count }).exactOptional(),
  checksums: z.enum(['on', 'off']),
  damagedPages: count,
  failedArchive: text,
});

/** A digest of the member's timeline history. It differs between members that have diverged. */
type History =
  | { readonly kind: 'read'; readonly digest: string }
  | { readonly kind: 'unread'; readonly because: string };

/**
 * Reads the whole status in one statement. The control file functions need `pg_monitor`. Since PostgreSQL 15, each database except
 * template0 records its collation version. The versions of column collations are readable only within their database, but all collations of
 * one provider change together, so one per provider is sampled (not `unicode`, which is newer than PostgreSQL 15).
 */
const statusQuery = `with named as (select string_agg(collversion, ', ' order by collprovider) as written,
    string_agg(pg_collation_actual_version(oid), ', ' order by collprovider) as here
  from (select distinct on (collprovider) oid, collprovider, collversion from pg_collation
    where collprovider in ('c', 'i') and collversion is not null and collname <> 'unicode' and collencoding in (-1, pg_char_to_encoding(getdatabaseencoding()))
    order by collprovider, oid) one)
select json_build_object(
  'system', (select system_identifier::text from pg_control_system()),
  'version', split_part(current_setting('server_version'), ' ', 1),
  'recovering', pg_is_in_recovery(),
  'timeline', case when pg_is_in_recovery() then (select timeline_id from pg_control_checkpoint())
    else ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int end,
  'position', coalesce(
    case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0', 0),
  'delayMs', (select setting::int from pg_settings where name = 'recovery_min_apply_delay'),
  'receiver', (select json_build_object('status', status, 'timeline', received_tli,
      'sender', sender_host || ':' || sender_port,
      'received', greatest(flushed_lsn, pg_last_wal_replay_lsn()) - '0/0',
      'silentMs', round(extract(epoch from clock_timestamp() - last_msg_receipt_time) * 1000))
    from pg_stat_wal_receiver),
  'standbys', (select coalesce(json_agg(json_build_object(
      'name', application_name, 'state', state, 'sync', sync_state)), '[]') from pg_stat_replication),
  'slots', (select coalesce(json_agg(json_build_object('name', slot_name, 'wal', wal_status)), '[]')
    from pg_replication_slots where slot_type = 'physical'),
  'archivesWal', current_setting('archive_mode') <> 'off',
  'restoresWal', exists (select from pg_settings where name = 'restore_command' and setting <> ''),
  'logicalSlots', (select coalesce(json_agg(slot_name), '[]')
    from pg_replication_slots where slot_type = 'logical' and not temporary),
  'outputPlugins', (select setting from pg_settings where name = 'output_plugin_libraries'),
  'collations', (select coalesce(json_agg(json_build_object(
      'database', datname, 'written', case when is_old then datcollversion else named.written end,
      'here', case when is_old then one.here else named.here end, 'ofDatabase', is_old)), '[]')
    from (select *, datcollversion is not null and datcollversion is distinct from here as is_old
      from (select *, pg_database_collation_actual_version(oid) as here from pg_database) known) one, named
    where datallowconn and (is_old or named.written <> named.here)),
  'rebuildsIndexes', exists (select from pg_stat_activity where application_name = 'moult-indexes'),
  'undurableSettings', (select coalesce(json_object_agg(name, reset_val), '{}') from pg_settings
    where name in ('fsync', 'full_page_writes', 'synchronous_commit') and reset_val in ('off', 'local')),
  'connections', json_build_object(
    'used', (select count(*) from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()),
    'limit', current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
      - coalesce(current_setting('reserved_connections', true)::int, 0)),
  'checksums', current_setting('data_checksums'),
  'damagedPages', (select coalesce(sum(checksum_failures), 0) from pg_stat_database),
  'failedArchive', (select last_failed_wal from pg_stat_archiver
    where current_setting('archive_mode') <> 'off' and last_failed_time > coalesce(last_archived_time, '-infinity'))
) as said`;

/** Reads a member's status, timeline history and retained major versions in one session. */
export async function readStatus({ query }: Session, { asked }: SessionOptions): Promise<DatabaseStatus> {
  const [row] = await query(statusQuery);
  const read = z.object({ said: status }).safeParse(row);
  if (!read.success) {
    const [issue] = read.error.issues;
    throw new MemberUnreadable(asked, `field ${issue?.path.join('.') ?? '?'}: ${issue?.message ?? '?'}`);
  }
  const { said } = read.data;
  // Prefer the receiver's timeline. The last checkpoint of a standby may still be on the previous one.
  const timeline = said.receiver?.timeline ?? said.timeline;
  const history = await readHistory(query, timeline);
  const kept = await readKept(query);
  const reports = await readImageReports(query);
  return { ...said, timeline, history, ...reports, ...(kept.length === 0 ? {} : { kept }) };
}

/**
 * Lists other major versions with startable data. Moult's images have one data folder per major version. A folder whose files pg_upgrade
 * has linked has no control file and must not be started. https://www.postgresql.org/docs/current/pgupgrade.html
 */
const keptQuery = `with here as (select current_setting('data_directory') as own)
  select one as major from here, pg_ls_dir(case when own ~ '/[0-9]+$' then regexp_replace(own, '/[0-9]+$', '') else own end) as one
  where own ~ '/[0-9]+$' and one ~ '^[0-9]+$' and own not like '%/' || one
    and (pg_stat_file(regexp_replace(own, '[0-9]+$', one) || '/global/pg_control', true)).size is not null`;

const keptRow = z.object({ major: z.coerce.number().int() });

async function readKept(query: Session['query']): Promise<readonly number[]> {
  try {
    return (await query(keptQuery)).map((row) => keptRow.parse(row).major);
  } catch (error) {
    if (error instanceof PostgresRefused) return [];
    throw error;
  }
}

const reportsQuery = `select json_strip_nulls(json_build_object(
  'failedBackup', pg_read_file('/run/postgres-archive/work/problem', 0, 500, true),
  'deniedArchive', pg_read_file('/run/postgres-archive/work/denied', 0, 500, true),
  'stranded', pg_read_file('/run/postgres-retention/absent.json', 0, 100000, true)::json -> 'stranded')) as reports`;

const reportsRow = z.object({
  reports: z.object({
    failedBackup: z.string().exactOptional(),
    deniedArchive: z.string().exactOptional(),
    stranded: z.array(z.string()).exactOptional(),
  }),
});

/** Reads the image's reports about the archive and the retained WAL. It is a query of its own, because a monitoring user may not read files. */
async function readImageReports(
  query: Session['query'],
): Promise<Pick<DatabaseStatus, 'deniedArchive' | 'failedBackup' | 'stranded'>> {
  try {
    const [row] = await query(reportsQuery);
    return reportsRow.safeParse(row).data?.reports ?? {};
  } catch (error) {
    if (error instanceof PostgresRefused) return {};
    throw error;
  }
}

const digestRow = z.object({ digest: z.string() });

/**
 * Reads the digest of a timeline's history file. Timeline 1 has none.
 * https://www.postgresql.org/docs/current/continuous-archiving.html#BACKUP-TIMELINES
 */
async function readHistory(query: Session['query'], timeline: number): Promise<History> {
  if (timeline === 1) return { kind: 'read', digest: 'first' };
  const file = `pg_wal/${timeline.toString(16).toUpperCase().padStart(8, '0')}.history`;
  try {
    const [row] = await query('select md5(pg_read_file($1)) as digest', [file]);
    return { kind: 'read', digest: digestRow.parse(row).digest };
  } catch (error) {
    // Report the timeline history as unread if the user lacks the privilege or the member has not fetched the file yet. An unread history
    // never matches another member's.
    if (error instanceof PostgresRefused) return { kind: 'unread', because: reasonOf(error) };
    throw error;
  }
}
