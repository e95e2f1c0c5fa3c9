import type { CallOptions } from '@moult/member-probe';
import { memberDeadlineMs, silenceOf } from '@moult/member-probe/internal';
import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { memberOf, createNodeNamer } from '../client/connect.js';
import { allowsAnonymous, type MemberFacts, readFacts } from '../client/facts.js';
import { isInRing, readRing, type Ring } from '../client/ring.js';
import { readSyncFact } from './commit-log.js';
import { answerOf, clusterFindings } from './health.js';
import { probesOf, listLivePeers } from './liveness.js';
import { replicaGroups } from './placement.js';
import type { Sentinels } from './sentinels.js';

/** The deadline of one query. An observation has up to four rounds of queries; a member that hangs delays only the first. */
export function limitsOf(connection: ClusterConnection): CallOptions {
  return { deadlineMs: memberDeadlineMs(connection) };
}

/** An observation, and the reports of the members that it rests on. */
export interface Reading {
  readonly seen: ObservedService;
  readonly reports: readonly MemberFacts[];
}

/** Queries every member for its health, the ring and its sentinel. */
export async function observe(
  connection: ClusterConnection,
  sentinels: Sentinels,
  nodes: readonly string[],
): Promise<Reading> {
  const at = connection.now();
  const replies = await Promise.allSettled(nodes.map((node) => queryNode(connection, node)));
  const all = replies.flatMap((reply) => (reply.status === 'fulfilled' ? reply.value : []));
  const limits = limitsOf(connection);
  const ring = await readFullestRing(connection, all);
  const probes = ring === null ? [] : probesOf(ring);
  const answer = async (reply: PromiseSettledResult<MemberFacts>): Promise<MemberAnswer> => {
    if (reply.status === 'rejected') throw reply.reason;
    if (ring === null) throw new Error('its ring could not be read');
    const facts = reply.value;
    const member = memberOf(connection, facts.node);
    const candidates = all.map(({ node }) => node).filter((node) => facts.statuses.get(node) === 'NORMAL');
    const [up, plan] = await Promise.all([
      listLivePeers(member, { probes, candidates }, limits),
      sentinels.read(member, ring, limits).catch(() => undefined),
    ]);
    const sentinel = plan === undefined ? 'unread' : plan === null ? 'missing' : 'readable';
    // A joining node is in gossip before it owns any range.
    const statuses = new Map(
      [...facts.statuses].filter(([name, status]) => status === 'NORMAL' || isInRing(ring, name)),
    );
    return {
      ...answerOf({ ...facts, statuses }, up, all),
      sentinel,
      ...(plan == null ? {} : { sentinelOf: plan }),
    };
  };
  const members = replies.map(async (reply, index): Promise<ObservedMember> => ({
    node: nodes[index] ?? '',
    at,
    answer: await answer(reply).catch(silenceOf),
  }));
  const seen: ObservedService = {
    members: await Promise.all(members),
    guard: { kind: 'not-needed' },
    ...clusterFindings(all),
    ...readSyncFact(all),
    ...(ring === null ? {} : { groups: replicaGroups(ring, { needsLogin: !all.every(allowsAnonymous) }) }),
  };
  return { seen, reports: all };
}

/** The nodes whose members have not answered. Pure. */
export function listSilent({ members }: ObservedService): readonly string[] {
  return members.flatMap(({ node, answer }) => (answer.kind === 'silent' ? node : []));
}

async function queryNode(connection: ClusterConnection, node: string): Promise<MemberFacts> {
  const member = await memberOf(connection, node).locate();
  const facts = await readFacts(member, await createNodeNamer(connection), limitsOf(connection));
  // The tunnel leads to the wrong instance, so nothing is known about this node.
  if (facts.node !== node) throw new Error(`${facts.node} answers at its address`);
  return facts;
}

/** Reads the ring from the member that knows the most peers. The health checks detect members that disagree on peers or schema. */
async function readFullestRing(
  connection: ClusterConnection,
  all: readonly MemberFacts[],
): Promise<Ring | null> {
  for (const facts of all.toSorted((one, other) => other.statuses.size - one.statuses.size).slice(0, 2)) {
    const ring = await readRing(
      memberOf(connection, facts.node),
      facts,
      await createNodeNamer(connection),
      limitsOf(connection),
    ).catch(() => null);
    if (ring !== null) return ring;
  }
  return null;
}
