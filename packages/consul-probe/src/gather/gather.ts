import type { CallOptions } from '@moult/member-probe';
import {
  linkedSignal,
  type LogPosition,
  queryInOrder,
  reasonOf,
  reportOf,
} from '@moult/member-probe/internal';
import type { ConsulClient } from '../client/client.js';
import type { AutopilotReport, ClusterObservation, MemberFacts, MemberReport } from './observation.js';

/** Options of an observation. */
export interface ObservationOptions extends CallOptions {
  /** Returns the current time in milliseconds since the epoch. */
  readonly now: () => number;
}

/**
 * Queries all members in parallel, then the leader for autopilot's report. A member that fails is reported as unreachable (`silent`).
 * Rejects only if the signal aborts.
 */
export async function look(
  clients: readonly ConsulClient[],
  options: ObservationOptions,
): Promise<ClusterObservation> {
  const at = options.now();
  const link = linkedSignal(options.signal);
  try {
    const inner = { ...options, signal: link.signal };
    const members = await queryInOrder(
      clients,
      (client) => reportOf(client.label, inner, () => readMemberFacts(client, inner)),
      positionOf,
      link.signal,
    );
    const autopilot = await askLeader(clients, members, inner);
    return { at, members, autopilot };
  } finally {
    link.release();
  }
}

/** Queries one member for its own state. */
export async function readMemberFacts(client: ConsulClient, options: CallOptions): Promise<MemberFacts> {
  const [self, leader, peers, gossip] = await Promise.all([
    client.agentSelf(options),
    client.statusLeader(options),
    client.raftPeers('own', options),
    client.agentMembers(options),
  ]);
  return { kind: 'answered', self, leader, peers, gossip };
}

/** A server's position in the Raft log. Null for a client agent. Pure. */
export function positionOf({ self: { raft } }: MemberFacts): LogPosition | null {
  return raft && { index: raft.appliedIndex, leaderTerm: raft.state === 'leader' ? raft.term : null };
}

/** The member that reports being the leader in the highest term; a deposed leader may not know it yet. Pure. */
export function leaderAmong<Report extends MemberReport>(members: readonly Report[]): Report | null {
  const termOf = ({ answer }: MemberReport): number =>
    answer.kind === 'answered' && answer.self.raft?.state === 'leader' ? answer.self.raft.term : -1;
  const [latest] = members.toSorted((one, other) => termOf(other) - termOf(one));
  return latest === undefined || termOf(latest) < 0 ? null : latest;
}

/**
 * Reads autopilot's health report from the leader. A follower would only forward the request, or hold it for seven seconds if there is no
 * leader.
 */
async function askLeader(
  clients: readonly ConsulClient[],
  members: readonly MemberReport[],
  options: ObservationOptions,
): Promise<AutopilotReport> {
  const leading = leaderAmong(members);
  const client = leading === null ? undefined : clients[members.indexOf(leading)];
  if (client === undefined) return { kind: 'unread', because: 'no queried member is the leader' };
  const at = options.now();
  try {
    return { kind: 'read', from: client.label, at, health: await client.autopilotHealth(options) };
  } catch (error) {
    options.signal?.throwIfAborted();
    return { kind: 'unread', because: reasonOf(error) };
  }
}
