import { mostFrequent } from './most-frequent.js';
import type { MemberReason } from './reason.js';

/** The majority view of the members that responded. Each member is compared with it. */
export interface Consensus {
  readonly leader: string | null;
  readonly voters: readonly string[];
  /** The highest term among members that know a leader, or among all if none does. */
  readonly term: number | null;
  /** The log index of the current term's leader, with which members are compared. If that has not answered, the highest of any member. */
  readonly leaderIndex: number;
}

/** One member's view of the cluster. `term` is null if it takes no part in elections. */
export interface MemberView {
  /** The member's own name. Without it, members are compared with the most advanced one. */
  readonly name?: string;
  readonly leader: string | null;
  /** The names of the voters, sorted. */
  readonly voters: readonly string[];
  readonly term: number | null;
  readonly index: number;
}

/** The majority view of a Raft-like cluster. */
export function consensusAmong(views: readonly MemberView[]): Consensus {
  const servers = views.filter((view) => view.term !== null);
  // Prefer members that know a leader when determining the term. A partitioned member starts one election after another, so its high term
  // means nothing.
  const led = servers.filter((view) => view.leader !== null);
  const terms = (led.length > 0 ? led : servers).flatMap((view) => view.term ?? []);
  const leaders = views.flatMap((view) => view.leader ?? []);
  const leader = mostFrequent(leaders, (name) => name);
  const term = terms.length === 0 ? null : Math.max(...terms);
  // Safety rule: only the leader of the current term is the standard, because a deposed one may be behind.
  const current = views.find((view) => view.name === leader && view.leader === leader && view.term === term);
  return {
    leader,
    voters: majorityVoters(views.map(({ voters }) => voters)),
    term,
    leaderIndex: current?.index ?? Math.max(0, ...views.map(({ index }) => index)),
  };
}

/** The most frequent of sorted voter lists. A tie goes to the longer list, so that a partial view cannot lower the quorum. */
export function majorityVoters(lists: readonly (readonly string[])[]): readonly string[] {
  const longestFirst = lists.toSorted((a, b) => b.length - a.length);
  return mostFrequent(longestFirst, (list) => list.join(' ')) ?? [];
}

/** A member must follow the leader that the majority follows. */
export function leaderReasons(leader: string | null, consensus: Consensus): readonly MemberReason[] {
  if (leader === null) return [{ kind: 'no-leader' }];
  const most = consensus.leader ?? leader;
  return leader === most ? [] : [{ kind: 'other-leader', names: leader, most }];
}

/** A member must be in the current term and at most `maxLag` entries behind. */
export function progressReasons(
  { term, appliedIndex }: { readonly term: number; readonly appliedIndex: number },
  consensus: Consensus,
  maxLag: number,
): readonly MemberReason[] {
  const highest = consensus.term ?? 0;
  const entries = consensus.leaderIndex - appliedIndex;
  return [
    ...(term < highest ? [{ kind: 'old-term', term, highest } as const] : []),
    ...(entries > maxLag ? [{ kind: 'behind', entries, allowed: maxLag } as const] : []),
  ];
}
