import { quorumOf } from '@moult/rolling-upgrade/internal';
import type { ClusterHealth, MemberHealth, MemberNumbers } from './health.js';
import { type ClusterReason, quorumReasons } from './reason.js';

/** A member's reason for being unhealthy, listed among the cluster's reasons. */
interface OfMember<Reason> {
  readonly kind: 'member';
  readonly member: string;
  readonly reason: Reason;
}

/** A service's findings about a cluster. */
export interface ClusterFindings<Reason> extends Pick<
  ClusterHealth<Reason, never>,
  'at' | 'leader' | 'term' | 'voters' | 'versions' | 'notes'
> {
  /** Reasons about members that were queried twice or not at all. The report lists them before any reasons about the quorum. */
  readonly membership: readonly Reason[];
  /** Other service-specific reasons why the cluster is unhealthy. The report lists them after any reasons about the quorum. */
  readonly others: readonly Reason[];
}

/** Evaluates a cluster from the health of its members. It is healthy only if there is no reason against it. Pure. */
export function judgeCluster<Member extends MemberHealth<unknown, MemberNumbers>, Reason>(
  members: readonly Member[],
  { at, leader, term, voters, versions, notes = [], membership, others }: ClusterFindings<Reason>,
): ClusterHealth<Reason | ClusterReason | OfMember<Member['reasons'][number]>, Member> {
  const healthy = members.filter(({ kind, member }) => kind === 'healthy' && voters.includes(member));
  const healthyVoters = new Set(healthy.map(({ member }) => member)).size;
  const reasons = [
    ...(members.length === 0 ? [{ kind: 'nobody-asked' } as const] : []),
    ...members.flatMap(({ member, reasons: own }) =>
      own.map((reason) => ({ kind: 'member', member, reason }) as const),
    ),
    ...membership,
    ...quorumReasons(healthyVoters, voters.length),
    ...others,
  ];
  return {
    kind: reasons.length === 0 ? 'healthy' : 'unhealthy',
    at,
    reasons,
    members,
    healthyVoters,
    failureTolerance: healthyVoters - quorumOf(voters.length),
    leader,
    term,
    voters,
    versions: [...new Set(versions)].sort(),
    ...(notes.length === 0 ? {} : { notes }),
  };
}
