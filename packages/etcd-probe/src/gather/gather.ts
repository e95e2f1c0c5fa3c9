import type { CallOptions } from '@moult/member-probe';
import {
  linkedSignal,
  type LogPosition,
  queryInOrder,
  reasonOf,
  reportOf,
} from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import type { HealthPage, Live } from '../client/status.js';
import { hashRound } from './hash-round.js';
import type { ClusterObservation, ObservedHash, MemberFacts, MemberReport } from './observation.js';

/** Options of an observation. */
export interface ObservationOptions extends CallOptions {
  /** Returns the current time in milliseconds since the epoch. */
  readonly now: () => number;
  /** `no` skips the hashes, for which members read all their data. Default: `yes`. */
  readonly hashes?: 'yes' | 'no';
}

/**
 * Queries all members in parallel, then hashes their data at a common revision. A member that fails is reported as unreachable (`silent`).
 * Rejects only if the signal aborts.
 */
export async function look(
  clients: readonly EtcdClient[],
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
    if (options.hashes === 'no') return { at, members };
    const hashes = await hashRound(clients, members, inner);
    return { at, members: members.map((report, index) => withHash(report, hashes[index])) };
  } finally {
    link.release();
  }
}

/** Queries one member for its own state, without the hash. */
export async function readMemberFacts(client: EtcdClient, options: CallOptions): Promise<MemberFacts> {
  const [status, members, health, live] = await Promise.all([
    client.status(options),
    client.members(options),
    queryHealth(client, options),
    queryLiveness(client, options),
  ]);
  const hash = { kind: 'unread', because: 'it was not requested' } as const;
  return { kind: 'answered', status, members, health, live, hash };
}

/** A member's position in the Raft log. Pure. */
export function positionOf({ status }: MemberFacts): LogPosition {
  return { index: status.appliedIndex, leaderTerm: status.leaderId === status.memberId ? status.term : null };
}

/** Adds the hash to a member's report. */
export function withHash(report: MemberReport, hash: ObservedHash | undefined): MemberReport {
  if (report.answer.kind === 'silent' || hash === undefined) return report;
  return { ...report, answer: { ...report.answer, hash } };
}

/** Queries `/health`, which blocks without a quorum. The member is then unhealthy, not unreachable. */
async function queryHealth(client: EtcdClient, options: CallOptions): Promise<HealthPage> {
  try {
    return await client.health(options);
  } catch (error) {
    options.signal?.throwIfAborted();
    return { kind: 'unwell', because: reasonOf(error) };
  }
}

/** Queries `/livez`. A failed request alone does not make the member unhealthy. */
async function queryLiveness(client: EtcdClient, options: CallOptions): Promise<Live | 'unread'> {
  try {
    return await client.live(options);
  } catch {
    options.signal?.throwIfAborted();
    return 'unread';
  }
}
