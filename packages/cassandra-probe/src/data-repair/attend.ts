import { runOnNode } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { memberOf } from '../client/connect.js';
import { dataDirectories, readHintWindowMs, readSettings } from '../client/facts.js';
import { buildAttendScript, type MemberSite } from './install.js';
import { buildReadScript, type Ledger, parseLedger } from './ledger.js';
import { readGracePeriods } from './tables.js';

/** Cassandra's default `max_hint_window`. */
const defaultWindowMs = 10_800_000;

/** Where a member runs, according to its settings. Pure. */
export function locateMember(
  { adopted }: ClusterConnection,
  node: string,
  settings: ReadonlyMap<string, string>,
): MemberSite {
  if (adopted === undefined) return {};
  const [dataDirectory = ''] = dataDirectories(settings);
  if (!dataDirectory.startsWith('/'))
    throw new Error(`the directory "${dataDirectory}" is not an absolute path`);
  return { adopted: { unit: adopted.units?.get(node) ?? 'cassandra', dataDirectory } };
}

/** Reads a node's ledger. Changes nothing. */
export async function readLedger(
  connection: ClusterConnection,
  node: string,
  site: MemberSite,
): Promise<Ledger> {
  return parseLedger(await runOnNode(connection, node, buildReadScript(site), 20_000));
}

/** The options of {@link attendNode}. */
export interface AttendOptions {
  /** Whether the node counts as complete without a ledger. */
  readonly wasServing: boolean;
  /** The shortest `max_hint_window` of its peers. Default: its own. */
  readonly hintWindowMs?: number | undefined;
}

/** Makes a node whose member is running keep its ledger, and pauses its schedule. */
export async function attendNode(
  connection: ClusterConnection,
  node: string,
  { wasServing, hintWindowMs }: AttendOptions,
): Promise<MemberSite> {
  const member = memberOf(connection, node);
  const [settings, tables] = await Promise.all([readSettings(member), readGracePeriods(member)]);
  // A hint also expires after its table's gc_grace_seconds.
  const graces = tables.flatMap(({ limitMs }) => (limitMs > 0 ? limitMs : []));
  const windowMs = Math.min(hintWindowMs ?? readHintWindowMs(settings) ?? defaultWindowMs, ...graces);
  const site = locateMember(connection, node, settings);
  const script = buildAttendScript({
    ...site,
    windowSeconds: Math.floor(windowMs / 1_000),
    place: connection.nodes.indexOf(node),
    nodes: connection.nodes.length,
    wasServing,
  });
  await runOnNode(connection, node, script);
  return site;
}
