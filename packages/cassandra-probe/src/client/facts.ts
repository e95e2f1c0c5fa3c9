import type { CallOptions } from '@moult/member-probe';
import { goDurationMs } from '@moult/member-probe/internal';
import { z } from 'zod';
import type { NodeNamer } from './connect.js';
import { asText, type CqlMember, literal, type Statement } from './member.js';

/** A member's own row of `system.local`. */
export interface Identity {
  readonly node: string;
  readonly hostId: string;
  readonly cluster: string;
  readonly release: string;
  readonly datacenter: string;
  readonly rack: string;
  readonly tokens: readonly string[];
  readonly schema: string;
  /** When the member started, in seconds since the epoch. It rises with every start. */
  readonly generation: number;
}

/** One member's view of itself and its peers. */
export interface MemberFacts extends Identity {
  /** Cassandra's version, followed by the storage compatibility mode unless that is `NONE`: `5.0.9+upgrading`. */
  readonly version: string;
  /** The gossip status of each node: `NORMAL`, `shutdown`, `BOOT`, `LEAVING` and so on. A member that has crashed stays `NORMAL`. */
  readonly statuses: ReadonlyMap<string, string>;
  /** The nodes for which this member holds hints, with the number of files. */
  readonly hints: readonly { readonly node: string; readonly files: number }[];
  /**
   * Whether the member is sending hints right now. This is tracked separately, because the table `pending_hints` omits a hint file while it
   * is being sent.
   */
  readonly isSendingHints: boolean;
  /** Whether it streams data for anything but a data repair. */
  readonly isStreaming: boolean;
  readonly isStreamingRepair: boolean;
  readonly isRepairing: boolean;
  readonly settings: ReadonlyMap<string, string>;
}

const localRow = z.object({
  broadcast_address: asText,
  host_id: asText,
  cluster_name: z.string(),
  release_version: z.string(),
  data_center: z.string(),
  rack: z.string(),
  tokens: z.array(z.string()),
  schema_version: asText,
  gossip_generation: z.number(),
});

const settingNames = [
  'authenticator',
  'authenticator.class_name',
  'cdc_enabled',
  'cdc_raw_directory',
  'commitlog_directory',
  'commitlog_sync',
  'data_file_directories',
  'dynamic_snitch',
  'hinted_handoff_disabled_datacenters',
  'hinted_handoff_enabled',
  'hints_directory',
  'local_system_data_file_directory',
  'max_hint_window',
  'max_hints_size_per_host',
  'storage_compatibility_mode',
];

const optionalText = z.string().nullable();

/** Builds a SELECT statement for the columns of a row schema. */
export function select<Shape extends z.ZodRawShape>(
  table: string,
  row: z.ZodObject<Shape>,
  where = '',
): Statement<z.infer<z.ZodObject<Shape>>> {
  return { name: table, cql: `SELECT ${Object.keys(row.shape).join(', ')} FROM ${table} ${where}`, row };
}

/** Reads a member's identity from `system.local`. */
export async function readIdentity(
  member: CqlMember,
  nameOf: NodeNamer,
  limits?: CallOptions,
): Promise<Identity> {
  const [local] = await member.run(select('system.local', localRow, "WHERE key = 'local'"), limits);
  if (local === undefined) throw new Error('system.local is empty');
  return {
    node: nameOf(local.broadcast_address),
    hostId: local.host_id,
    cluster: local.cluster_name,
    release: local.release_version,
    datacenter: local.data_center,
    rack: local.rack,
    tokens: local.tokens,
    schema: local.schema_version,
    generation: local.gossip_generation,
  };
}

/** Reads the running values of settings, by default of those that Moult depends on. */
export async function readSettings(
  member: CqlMember,
  limits?: CallOptions,
  names: readonly string[] = settingNames,
): Promise<ReadonlyMap<string, string>> {
  const row = z.object({ name: z.string(), value: optionalText });
  const where = `WHERE name IN (${names.map(literal).join(', ')})`;
  const rows = await member.run(select('system_views.settings', row, where), limits);
  return new Map(rows.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])));
}

/** The data directories in a member's settings. The server prints a list as `[a, b]` or as JSON. */
export function dataDirectories(settings: ReadonlyMap<string, string>): readonly string[] {
  const listed = (settings.get('data_file_directories') ?? '').replaceAll(/^\[|"|]$/g, '').split(/, ?/);
  return [...[settings.get('local_system_data_file_directory') ?? []].flat(), ...listed];
}

/** Parses `max_hint_window`: one number and one unit, which may be days. Pure. */
export function readHintWindowMs(settings: MemberFacts['settings']): number | null {
  const text = settings.get('max_hint_window') ?? '';
  const [, days] = /^(\d+)d$/.exec(text) ?? [];
  return days === undefined ? goDurationMs(text) : Number(days) * 86_400_000;
}

/** Whether authentication is disabled, in which case `system_auth` is never read. */
export function allowsAnonymous({ settings }: Pick<MemberFacts, 'settings'>): boolean {
  const authenticator = settings.get('authenticator.class_name') ?? settings.get('authenticator') ?? '';
  return authenticator.endsWith('AllowAllAuthenticator');
}

/**
 * The version that Moult plans with: Cassandra's version plus its storage compatibility mode. If that mode is not set, 5.0 runs in
 * `CASSANDRA_4`.
 */
export function versionOf(release: string, settings: ReadonlyMap<string, string>): string {
  const mode = settings.get('storage_compatibility_mode') ?? 'CASSANDRA_4';
  return release.startsWith('4.') || mode === 'NONE'
    ? release
    : `${release}+${mode.toLowerCase().replace('_', '-')}`;
}

/** Reads everything that the health check needs from one member. */
export async function readFacts(
  member: CqlMember,
  nameOf: NodeNamer,
  limits?: CallOptions,
): Promise<MemberFacts> {
  const view = <Shape extends z.ZodRawShape>(
    table: string,
    shape: Shape,
    where?: string,
  ): Promise<readonly z.infer<z.ZodObject<Shape>>[]> =>
    member.run(select(`system_views.${table}`, z.object(shape), where), limits);
  const [identity, settings, gossip, hints, pools, streams, repairs] = await Promise.all([
    readIdentity(member, nameOf, limits),
    readSettings(member, limits),
    view('gossip_info', { address: asText, status_with_port: optionalText }),
    view('pending_hints', { address: asText.nullable(), files: z.number() }),
    view('thread_pools', { active_tasks: z.number() }, "WHERE name = 'HintsDispatcher'"),
    view('streaming', { status: optionalText, operation: optionalText }),
    // Read running repairs from the coordinator's table. The participants' tables are unreliable, because their rows stay incomplete for
    // days after a failed repair.
    view('repairs', { completed: z.boolean().nullable() }),
  ]);
  const open = streams.filter(({ status }) => status === 'init' || status === 'start');
  return {
    ...identity,
    version: versionOf(identity.release, settings),
    statuses: new Map(
      gossip.map((row) => [nameOf(row.address), row.status_with_port?.split(',')[0] ?? 'starting']),
    ),
    hints: hints.flatMap(({ address, files }) => (address === null ? [] : { node: nameOf(address), files })),
    isSendingHints: pools.some((pool) => pool.active_tasks > 0),
    isStreaming: open.some(({ operation }) => operation !== 'Repair'),
    isStreamingRepair: open.some(({ operation }) => operation === 'Repair'),
    isRepairing: repairs.some(({ completed }) => completed === false),
    settings,
  };
}
