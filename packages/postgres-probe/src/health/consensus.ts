import { answersOf } from '@moult/member-probe';
import { majorityVoters, mostFrequent } from '@moult/member-probe/internal';
import type { ClusterObservation, MemberFacts } from '../gather/observation.js';
import { leads } from '../gather/position.js';

/** The majority view of the members that responded. */
export interface Consensus {
  /** The member that takes writes; of several, the one on the newest timeline. */
  readonly leader: MemberFacts | null;
  readonly system: string | null;
  /** The member list that most members report. A tie goes to the longest list. */
  readonly voters: readonly string[];
  readonly timeline: number | null;
  /** The primary's WAL position in bytes, with which standbys are compared. Without a primary, the highest of any member. */
  readonly leaderPosition: number;
}

/** Computes the majority view. */
export function consensusOf(seen: ClusterObservation): Consensus {
  const facts = answersOf(seen);
  const leader = leaderAmong(facts);
  const timelines = (leader === null ? facts : [leader]).map(({ database }) => database.timeline);
  return {
    leader,
    system: mostFrequent(
      facts.map(({ database }) => database.system),
      (id) => id,
    ),
    voters: majorityVoters(facts.map(({ members }) => members.map(({ name }) => name).sort())),
    timeline: timelines.length === 0 ? null : Math.max(...timelines),
    leaderPosition:
      leader?.database.position ?? Math.max(0, ...facts.map(({ database }) => database.position)),
  };
}

/** Picks the primary. A deposed one may keep running for a while, so the newest timeline wins. */
function leaderAmong(facts: readonly MemberFacts[]): MemberFacts | null {
  const leading = facts.filter(leads).sort((a, b) => b.database.timeline - a.database.timeline);
  return leading[0] ?? null;
}

/** The leader according to this member: itself, the origin of its WAL stream, or null. */
export function followed(facts: MemberFacts, { leader }: Consensus, freshMs: number): string | null {
  const { database, members, patroni } = facts;
  if (leads(facts)) return patroni.name;
  const { receiver } = database;
  if (receiver?.status !== 'streaming' || isSenderSilent(facts, leader, freshMs)) return null;
  const source =
    findUpstreamStandby(facts) === null
      ? members.find(({ address }) => address === receiver.sender)
      : members.find(({ role }) => role === 'leader');
  return source?.name ?? receiver.sender;
}

/** The standby from which this member streams because its tag `replicatefrom` says so. Null if there is none. */
export function findUpstreamStandby({ database, members, patroni }: MemberFacts): string | null {
  const sender = members.find(({ address }) => address === database.receiver?.sender);
  if (sender === undefined || sender.role === 'leader') return null;
  return members.some(({ name, upstream }) => name === patroni.name && upstream === sender.name)
    ? sender.name
    : null;
}

/**
 * Whether a standby's WAL stream has stalled. A dead connection stays open for a minute. A quiet stream is fine if the standby has
 * everything that the primary has written.
 */
export function isSenderSilent(
  { database }: MemberFacts,
  leader: MemberFacts | null,
  freshMs: number,
): boolean {
  const { receiver } = database;
  if (receiver === null || (receiver.silentMs ?? 0) <= freshMs) return false;
  return leader === null || (receiver.received ?? 0) < leader.database.position;
}
