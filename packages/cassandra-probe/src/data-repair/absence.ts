import { quoteForShell, runOnNode } from '@moult/member-probe/internal';
import {
  type AbsenceLimit,
  isShort,
  type ObservedMember,
  type ObservedService,
  spanText,
  type StateAtRisk,
  toRebuildGroup,
  weakestGroup,
} from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import type { MemberFacts } from '../client/facts.js';
import type { Ledgers } from './owed.js';

/** How long a peer has served without a node. */
export interface Absence {
  readonly atLeastMs: number;
  /** False if the peer has not seen the node go down, or could not be queried. The absence may then be longer. */
  readonly isKnown: boolean;
}

/** A peer that reports a node as down since within this time (ms) of its own start has never seen it up. */
const startMs = 20_000;

/** How long after a node's return (ms) its absence is still reported. */
const remindMs = 3_600_000;

/** How long an answer about an absence is reused (ms). A run checks again before the node starts. */
const reuseMs = 30_000;

/** A message names at most this many tables. */
const maxNamed = 20;

/** An absence of which nothing is known. */
const unknownAbsence: Absence = { atLeastMs: 0, isKnown: false };

/**
 * Queries the failure detector of the peer that has run longest. No system table shows how long a node has been down. Rejects if that peer
 * does not answer within 15 s, which is less than a run allows for a call.
 */
export async function readAbsence(
  connection: ClusterConnection,
  node: string,
  peers: readonly MemberFacts[],
): Promise<Absence> {
  const [peer] = peers.toSorted((one, other) => one.generation - other.generation);
  const address = connection.serviceAddresses?.get(node) ?? connection.adopted?.addresses?.get(node);
  if (peer === undefined || address === undefined) return unknownAbsence;
  const call = `nodetool sjk mx -b org.apache.cassandra.net:type=Gossiper -mc -op getEndpointDowntime -a ${quoteForShell(address)}`;
  const output = await runOnNode(connection, peer.node, `${call} | tail -n 1\ndate +%s`, 15_000);
  const [, downMs, now] = /^(\d+)\n(\d+)$/.exec(output) ?? [];
  if (downMs === undefined) return unknownAbsence;
  const upMs = 1_000 * (Number(now) - peer.generation);
  return { atLeastMs: Number(downMs), isKnown: Number(downMs) < upMs - startMs };
}

/** Reads a node's absence from its peers. It never rejects. */
export type AbsenceReader = (node: string, peers: readonly MemberFacts[]) => Promise<Absence>;

/** Reuses each answer for half a minute, because a plan observes an unhealthy cluster several times, and each query starts a JVM. */
export function createAbsenceCache(connection: ClusterConnection): AbsenceReader {
  const known = new Map<string, { readonly at: number; readonly absence: Absence }>();
  return async (node, peers) => {
    const [at, last] = [connection.now(), known.get(node)];
    if (last !== undefined && at - last.at < reuseMs) return last.absence;
    const absence = await readAbsence(connection, node, peers).catch(() => undefined);
    if (absence !== undefined) known.set(node, { at, absence });
    return absence ?? unknownAbsence;
  };
}

/** The tables whose tombstones may be gone after an absence. A table at 0 never keeps any, so it does not count. Pure. */
export function listExpired(tables: readonly AbsenceLimit[], absenceMs: number): readonly AbsenceLimit[] {
  return tables.filter(({ limitMs }) => limitMs > 0 && limitMs < absenceMs);
}

/** Whether the healthy members can rebuild a node. Moult cannot rebuild one of an adopted cluster. Pure. */
export function canRebuild({ adopted }: ClusterConnection, seen: ObservedService, node: string): boolean {
  if (adopted !== undefined || seen.groups === undefined) return false;
  const isHealthy = (name: string): boolean =>
    seen.members.some(
      ({ node: one, answer }) => one === name && answer.kind === 'answered' && answer.healthy,
    );
  return !isShort(weakestGroup(seen.groups.map(toRebuildGroup), node, isHealthy));
}

/** The input of {@link judgeAbsence}. */
export interface AbsenceEvidence {
  readonly absence: Absence;
  readonly tables: readonly AbsenceLimit[];
  readonly accepted: readonly string[];
  readonly isRebuildable: boolean;
}

/** The consequences of one member's absence. */
export interface AbsenceVerdict {
  readonly member: ObservedMember;
  readonly atRisk: readonly StateAtRisk[];
  readonly cautions: readonly string[];
}

/** Safety rule: a node whose peers may have dropped tombstones that it lacks is rebuilt, and not started. Pure. */
export function judgeAbsence(member: ObservedMember, evidence: AbsenceEvidence): AbsenceVerdict {
  const { absence, tables, accepted, isRebuildable } = evidence;
  const { node, answer } = member;
  const expired = listExpired(tables, absence.atLeastMs);
  const span = spanText(absence.atLeastMs);
  if (!isRebuildable || expired.length === 0) {
    const named = absence.isKnown ? expired : listExpired(tables, Infinity);
    const cause = absence.isKnown
      ? `${node} has been out for ${span}, and cannot be rebuilt now. Its start`
      : `It is unknown how long ${node} has been out. If that is longer than gc_grace_seconds, its start`;
    const cautions =
      named.length === 0 ? [] : [`${cause} can bring deleted rows back in ${nameTables(named)}.`];
    return { member, atRisk: [], cautions };
  }
  const atRisk = expired.map(({ name, limitMs }): StateAtRisk => ({
    name,
    says: `Starting ${node} can bring deleted rows of ${name} back: it has been out for ${span}, and gc_grace_seconds is ${spanText(limitMs)}. Rebuild it with replace ${node} --rebuild.`,
    lostBy: 'start',
    onlyOn: node,
  }));
  const open = expired.filter(({ name }) => !accepted.includes(name));
  if (open.length === 0) return { member, atRisk, cautions: [] };
  const message = `its peers have served without it for ${span}, longer than the gc_grace_seconds of ${nameTables(open)}, so its start could bring deleted rows back`;
  const problems = [{ kind: 'stale-data', message } as const];
  return { member: { ...member, answer: { ...answer, problems } }, atRisk, cautions: [] };
}

/** The warnings about nodes that have recently returned after too long an absence, during which some peer served. Pure. */
export function describeLateReturns(
  ledgers: Ledgers,
  tables: readonly AbsenceLimit[],
  now: number,
): readonly string[] {
  return [...ledgers].flatMap(([node, { absence }]) => {
    if (absence === null || now - absence.to > remindMs) return [];
    const served = [...ledgers.values()].map(({ absence: other }) => {
      const shared = other === null ? 0 : Math.min(absence.to, other.to) - Math.max(absence.from, other.from);
      return absence.to - absence.from - Math.max(0, shared);
    });
    const servedMs = Math.max(...served);
    const expired = listExpired(tables, servedMs);
    return expired.length === 0
      ? []
      : `${node} has returned after ${spanText(servedMs)}, longer than gc_grace_seconds. Deleted rows may be back in ${nameTables(expired)}.`;
  });
}

function nameTables(tables: readonly AbsenceLimit[]): string {
  const names = tables.slice(0, maxNamed).map(({ name }) => name);
  const more = tables.length > maxNamed ? ` and ${String(tables.length - maxNamed)} more tables` : '';
  return `${names.join(', ')}${more}`;
}
