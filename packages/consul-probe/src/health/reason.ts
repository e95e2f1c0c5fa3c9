import {
  type ClusterReason as CommonClusterReason,
  clusterWords,
  describeBy,
  type MemberReason as CommonMemberReason,
  memberWords,
  toProblems,
  type Descriptions,
} from '@moult/member-probe/internal';
import type { MemberProblem } from '@moult/rolling-upgrade/internal';

/** Why a member does not count as healthy, with the numbers that decided it. */
export type MemberReason =
  | CommonMemberReason
  | { readonly kind: 'not-a-server' }
  | { readonly kind: 'no-role'; readonly state: string }
  | { readonly kind: 'not-a-voter' }
  | { readonly kind: 'other-peers'; readonly lists: readonly string[]; readonly most: readonly string[] }
  | { readonly kind: 'peer-twice'; readonly peer: string }
  | { readonly kind: 'leader-unheard'; readonly ms: number | null; readonly allowedMs: number }
  | { readonly kind: 'gossip'; readonly status: string; readonly seenBy: readonly string[] };

/** A reason why the cluster is unhealthy, which may apply even if every queried member is healthy. */
export type ClusterReason =
  | CommonClusterReason
  | { readonly kind: 'member'; readonly member: string; readonly reason: MemberReason }
  | { readonly kind: 'unasked-voter'; readonly node: string; readonly address: string }
  | { readonly kind: 'asked-twice'; readonly node: string; readonly labels: readonly string[] }
  | { readonly kind: 'autopilot-doubts'; readonly from: string; readonly servers: readonly string[] }
  | { readonly kind: 'autopilot-unread'; readonly because: string };

const words: Descriptions<MemberReason> = {
  ...memberWords,
  'not-a-server': () => 'is a client agent, not a server',
  'no-role': ({ state }) => `is ${state} in raft, neither leader nor follower`,
  'not-a-voter': () => 'is not a voter in its own peer list',
  'other-peers': ({ lists, most }) =>
    `has the voters ${lists.join(', ') || 'none'}, the others have ${most.join(', ')}`,
  'peer-twice': ({ peer }) => `lists ${peer} twice`,
  'leader-unheard': ({ ms, allowedMs }) =>
    ms === null
      ? 'has had no contact with the leader'
      : `had its last contact with the leader ${String(Math.round(ms))} ms ago, ${String(allowedMs)} ms allowed`,
  gossip: ({ status, seenBy }) => `is ${status} according to ${seenBy.join(' and ')}`,
};

/** Describes a member's reason as a phrase without a full stop. */
export function describeMemberReason(reason: MemberReason): string {
  return describeBy(words, reason);
}

/** Converts a member's reasons to the problems that the engine reports. */
export function classifyReasons(reasons: readonly MemberReason[] = []): readonly MemberProblem[] {
  return toProblems(reasons, describeMemberReason, { 'no-role': 'no-quorum', 'leader-unheard': 'no-quorum' });
}

const ofCluster: Descriptions<ClusterReason> = {
  ...clusterWords,
  member: ({ member, reason }) => `${member} ${describeMemberReason(reason)}`,
  'unasked-voter': ({ node, address }) => `${node} (${address}) is a voter but was not queried`,
  'asked-twice': ({ node, labels }) => `${labels.join(' and ')} are the same member ${node}`,
  'autopilot-doubts': ({ servers }) => `autopilot does not report ${servers.join(' and ')} as healthy`,
  'autopilot-unread': ({ because }) => `autopilot’s health report could not be read: ${because}`,
};

/** Describes a cluster's reason as a phrase without a full stop. */
export function describeReason(reason: ClusterReason): string {
  return describeBy(ofCluster, reason);
}
