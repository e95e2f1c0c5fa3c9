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
import type { MemberProblem } from '@moult/rolling-upgrade/internal';
import type { PatroniStatus } from '../client/patroni.js';
import { type ClusterOrigin, formatPatronictl, formatPsql } from './printed-commands.js';

/** Why a member is unhealthy, with the values that show it. */
export type MemberReason =
  | CommonMemberReason
  | { readonly kind: 'other-system'; readonly id: string; readonly most: string }
  | { readonly kind: 'not-streaming'; readonly log: 'gone' | 'unknown' }
  | { readonly kind: 'sender-silent'; readonly silentMs: number; readonly allowedMs: number }
  | { readonly kind: 'other-history'; readonly timeline: number }
  | { readonly kind: 'history-unread'; readonly because: string }
  | { readonly kind: 'leads-too'; readonly leader: string }
  | { readonly kind: 'not-running'; readonly state: string }
  | { readonly kind: 'damaged-pages'; readonly pages: number }
  | { readonly kind: 'wrong-order'; readonly database: string; readonly index: string; readonly says: string }
  | { readonly kind: 'order-unread'; readonly database: string; readonly because: string };

/** A reason why the cluster is unhealthy, which may apply even if every queried member is healthy. */
export type ClusterReason =
  | CommonClusterReason
  | { readonly kind: 'member'; readonly member: string; readonly reason: MemberReason }
  | { readonly kind: 'unasked'; readonly member: string; readonly address: string }
  | DuplicateMember
  | { readonly kind: 'nobody-leads' }
  | { readonly kind: 'no-synchronous-standby'; readonly strict: boolean }
  | { readonly kind: 'no-candidate' }
  | { readonly kind: 'paused' };

const walGone = 'receives no WAL: the primary has removed the WAL that it needs';

const words: Descriptions<MemberReason> = {
  ...memberWords,
  'no-leader': () => 'follows no primary',
  'old-term': ({ term, highest }) => `is on timeline ${String(term)}, the primary on ${String(highest)}`,
  behind: ({ entries, allowed }) => `has ${sizeText(entries)} of WAL to replay, ${sizeText(allowed)} allowed`,
  'other-system': ({ id, most }) => `has data of another cluster: system ${id}, the others ${most}`,
  'not-streaming': ({ log }) => (log === 'gone' ? walGone : 'receives no WAL from the primary'),
  'sender-silent': ({ silentMs, allowedMs }) =>
    `has had no contact with the primary for ${String(Math.round(silentMs))} ms, ${String(allowedMs)} ms allowed while it writes`,
  'other-history': ({ timeline }) =>
    `has diverged from the primary on timeline ${String(timeline)}: each has writes that the other lacks`,
  'history-unread': ({ because }) => `does not report its timeline history: ${because}`,
  'leads-too': ({ leader }) => `accepts writes although ${leader} is the primary`,
  'not-running': ({ state }) => `is not running according to Patroni, but ${state}`,
  'damaged-pages': ({ pages }) => `has found ${String(pages)} damaged pages in its data (checksums)`,
  'wrong-order': ({ database, index, says }) =>
    `sorts text differently from the index ${index} of the database ${database}, and must not become the primary: ${says}`,
  'order-unread': ({ database, because }) =>
    `has different locales from those that built the indexes of the database ${database}, and their sort order is unverified: ${because}`,
};

/** Describes a member's reason as a phrase without a full stop. */
function describeMemberReason(reason: MemberReason): string {
  return describeBy(words, reason);
}

/** Converts a member's reasons to the problems that the engine reports. */
export function classifyReasons(
  reasons: readonly MemberReason[],
  { name, scope }: Pick<PatroniStatus, 'name' | 'scope'>,
  origin: ClusterOrigin,
): readonly MemberProblem[] {
  const reinit = formatPatronictl(origin, 'reinit', scope, name, '--force');
  const reset = formatPsql(origin, '-d', 'DATABASE', '-c', 'SELECT pg_stat_reset()');
  // The cures for members that cannot be rebuilt, because too few others are healthy.
  const remedies: Partial<Record<MemberProblem['kind'], string>> = {
    'damaged-data': `Its log names the damaged relations. Once they are repaired or dropped, clear the count for each of their databases: run "${reset}" on ${name}.`,
    'stale-data': `To replace its data with a copy of the primary's, run "${reinit}" on ${name}.`,
  };
  // Remedies are not printed for an adopted cluster, so its message has the command.
  const stale = origin === 'created' ? walGone : `${walGone}; run "${reinit}"`;
  const describe = (reason: MemberReason): string =>
    isWalGone(reason) ? stale : describeMemberReason(reason);
  const problems = toProblems(reasons, describe, {
    'not-streaming': reasons.some(isWalGone) ? 'stale-data' : 'unknown',
    'sender-silent': 'no-quorum',
    'damaged-pages': 'damaged-data',
    'order-unread': 'catching-up',
    'wrong-order': 'wrong-version',
  });
  return problems.map((one) => {
    const instruction = remedies[one.kind];
    return instruction === undefined ? one : { ...one, remedy: { instruction } };
  });
}

/** The problem of an absent member whose WAL the primary has removed. */
export const strandedProblem: MemberProblem = {
  kind: 'stale-data',
  message: 'the primary has removed the WAL that it needs, and there is no archive',
};

function isWalGone(reason: MemberReason): boolean {
  return reason.kind === 'not-streaming' && reason.log === 'gone';
}

const ofCluster: Descriptions<ClusterReason> = {
  ...clusterWords,
  member: ({ member, reason }) => `${member} ${describeMemberReason(reason)}`,
  unasked: ({ member, address }) => `${member} (${address}) is a member but was not queried`,
  'asked-twice': ({ member, labels }) => `${labels.join(' and ')} are the same member ${member}`,
  'nobody-leads': () => 'no member accepts writes',
  'no-synchronous-standby': ({ strict }) =>
    `no standby is synchronous: ${strict ? 'commits wait for one' : 'commits are acknowledged by the primary alone'}`,
  'no-candidate': () => 'no other member can be promoted if the primary fails',
  paused: () => 'Patroni is paused: no member takes over if the primary is lost',
};

/** Describes a cluster's reason as a phrase without a full stop. */
export function describeReason(reason: ClusterReason): string {
  return describeBy(ofCluster, reason);
}

/** Formats a number of bytes with PostgreSQL's units. */
export function sizeText(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log(Math.max(1, bytes)) / Math.log(1024)));
  return `${String(Math.round(bytes / 1024 ** power))} ${units[power] ?? ''}`;
}
