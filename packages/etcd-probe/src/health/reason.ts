import {
  type DuplicateMember,
  type ClusterReason as CommonClusterReason,
  clusterWords,
  describeBy,
  type MemberReason as CommonMemberReason,
  memberWords,
  toProblems,
  type Descriptions,
} from '@moult/member-probe/internal';
import type { MemberProblem, Remedy } from '@moult/rolling-upgrade/internal';
import { type EtcdctlAccess, logins } from './etcdctl.js';

/** Why a member does not count as healthy, with what decided it. */
export type MemberReason =
  | CommonMemberReason
  | { readonly kind: 'other-cluster'; readonly id: string; readonly most: string }
  | { readonly kind: 'learner' }
  | { readonly kind: 'not-a-voter' }
  | { readonly kind: 'other-voters'; readonly lists: readonly string[]; readonly most: readonly string[] }
  | { readonly kind: 'complains'; readonly says: string }
  | { readonly kind: 'unwell'; readonly because: string }
  | { readonly kind: 'not-live' };

/** A reason why the cluster is unhealthy, which may apply even if every queried member is healthy. */
export type ClusterReason =
  | CommonClusterReason
  | { readonly kind: 'member'; readonly member: string; readonly reason: MemberReason }
  | { readonly kind: 'unasked-voter'; readonly member: string; readonly address: string }
  | { readonly kind: 'never-started'; readonly id: string; readonly address: string }
  | DuplicateMember
  | UnequalHashes;

/** Members whose data differs at one revision. It is unknown which of them is wrong. */
export interface UnequalHashes {
  readonly kind: 'unequal-hashes';
  readonly revision: number;
  readonly hashes: readonly { readonly member: string; readonly hash: number }[];
}

const words: Descriptions<MemberReason> = {
  ...memberWords,
  'other-cluster': ({ id, most }) => `belongs to the cluster ${id}, the others to ${most}`,
  learner: () => 'is a learner and has no vote',
  'not-a-voter': () => 'is not a voter in its own member list',
  'other-voters': ({ lists, most }) =>
    `has the voters ${lists.join(', ') || 'none'}, the others have ${most.join(', ')}`,
  complains: ({ says }) => `says ${says}`,
  unwell: ({ because }) => `failed a linearizable read: ${because}`,
  'not-live': () => 'could not read its own data (/livez)',
};

/** Describes a member's reason as a phrase without a full stop. */
export function describeMemberReason(reason: MemberReason): string {
  return describeBy(words, reason);
}

/** Converts a member's reasons to the problems that the engine reports. `corruptId` is its ID, if it is known to be the corrupt member. */
export function classifyReasons(
  reasons: readonly MemberReason[] = [],
  corruptId?: string,
  access: EtcdctlAccess = 'plain',
): readonly MemberProblem[] {
  const hasAlarm = reasons.some((one) => one.kind === 'complains' && one.says.includes('alarm:'));
  const problems = toProblems(reasons, describeMemberReason, { complains: hasAlarm ? 'blocked' : 'unknown' });
  if (corruptId === undefined) return problems;
  return problems.map((one) =>
    one.kind === 'blocked' ? { ...one, remedy: adviseRemoval(corruptId, access) } : one,
  );
}

/** Every member is unhealthy during the alarm, so the corrupt one cannot be rebuilt. Once it is removed, its log leads to the rebuild. */
function adviseRemoval(memberId: string, access: EtcdctlAccess): Remedy {
  const line = `${logins[access]}etcdctl member remove ${BigInt(memberId).toString(16)} && etcdctl alarm disarm`;
  return {
    instruction:
      'Its data differs from that of all other members. Remove it and clear the alarm, after which status advises its rebuild.',
    command: { via: 'connect', words: ['sh', '-c', line] },
  };
}

const ofCluster: Descriptions<ClusterReason> = {
  ...clusterWords,
  member: ({ member, reason }) => `${member} ${describeMemberReason(reason)}`,
  'unasked-voter': ({ member, address }) => `${member} (${address}) is a voter but was not queried`,
  'never-started': ({ id, address }) => `the member ${id} (${address}) was added and has never started`,
  'asked-twice': ({ member, labels }) => `${labels.join(' and ')} are the same member ${member}`,
  'unequal-hashes': describeHashes,
};

/** Describes a cluster's reason, without a full stop. */
export function describeReason(reason: ClusterReason): string {
  return describeBy(ofCluster, reason);
}

/** Lists each member's hash. */
export function describeHashes({ revision, hashes }: UnequalHashes): string {
  const each = hashes.map(({ member, hash }) => `${member} ${hash.toString(16).padStart(8, '0')}`);
  return `the data differs at revision ${String(revision)}: ${each.join(', ')}`;
}
