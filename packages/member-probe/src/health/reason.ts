import { quorumOf } from '@moult/rolling-upgrade/internal';
import type { RefusalCause, Silence } from '../ask/errors.js';

/** Why a member of any quorum service does not count as healthy, with the numbers that decided it. */
export type MemberReason =
  | Silence
  | { readonly kind: 'old-evidence'; readonly ageMs: number; readonly allowedMs: number }
  | { readonly kind: 'no-leader' }
  | { readonly kind: 'other-leader'; readonly names: string; readonly most: string }
  | { readonly kind: 'old-term'; readonly term: number; readonly highest: number }
  | { readonly kind: 'behind'; readonly entries: number; readonly allowed: number };

/** A service-independent reason why a cluster is unhealthy, which may apply even if every queried member is healthy. */
export type ClusterReason =
  | { readonly kind: 'voters-unknown' }
  | { readonly kind: 'no-quorum'; readonly healthy: number; readonly needed: number }
  | { readonly kind: 'no-tolerance'; readonly healthy: number; readonly voters: number }
  | { readonly kind: 'nobody-asked' };

/** For each kind of reason, a function that describes it as a phrase without a full stop. */
export type Descriptions<Reason extends { readonly kind: string }> = {
  readonly [Kind in Reason['kind']]: (reason: Extract<Reason, { readonly kind: Kind }>) => string;
};

const refusalDescriptions: Readonly<Record<RefusalCause, string>> = {
  'no-rights': 'answers, but refuses requests',
  learner: 'is a learner, which has no vote; promote it or remove it',
};

/** The descriptions of the common reasons about a member. */
export const memberWords: Descriptions<MemberReason> = {
  silent: ({ because, heard }) =>
    `${heard === undefined ? 'does not answer' : refusalDescriptions[heard]}: ${because}`,
  'old-evidence': ({ ageMs, allowedMs }) =>
    `last responded ${String(ageMs)} ms ago, ${String(allowedMs)} ms allowed`,
  'no-leader': () => 'knows no leader',
  'other-leader': ({ names, most }) => `follows ${names}, the others follow ${most}`,
  'old-term': ({ term, highest }) => `is in term ${String(term)}, the highest is ${String(highest)}`,
  behind: ({ entries, allowed }) => `is ${String(entries)} entries behind, ${String(allowed)} allowed`,
};

/** The descriptions of the common reasons about a cluster. */
export const clusterWords: Descriptions<ClusterReason> = {
  'voters-unknown': () => 'no member reports the list of voters',
  'no-quorum': ({ healthy, needed }) =>
    `${String(healthy)} healthy voters, ${String(needed)} needed for a quorum`,
  'no-tolerance': ({ healthy, voters }) =>
    `${String(healthy)} healthy voters of ${String(voters)} cannot tolerate a failure`,
  'nobody-asked': () => 'no member was queried',
};

/** Describes a reason with the function for its kind. */
export function describeBy<Reason extends { readonly kind: string }>(
  words: Descriptions<Reason>,
  reason: Reason,
): string {
  // The cast is safe: `words` pairs each kind of reason with a function for that kind, but TypeScript cannot follow that through a lookup.
  return (words[reason.kind as Reason['kind']] as (one: Reason) => string)(reason);
}

/** The reasons that follow from the number of healthy voters: no quorum, or no tolerance for a failure. */
export function quorumReasons(healthy: number, voters: number): readonly ClusterReason[] {
  if (voters === 0) return [{ kind: 'voters-unknown' }];
  const needed = quorumOf(voters);
  if (healthy < needed) return [{ kind: 'no-quorum', healthy, needed }];
  return healthy === needed ? [{ kind: 'no-tolerance', healthy, voters }] : [];
}
