import {
  type ClusterHealth as Cluster,
  type MemberHealth as Member,
  type MemberNumbers as CommonNumbers,
  printHealth as print,
} from '@moult/member-probe/internal';
import { type ClusterReason, describeReason, type MemberReason } from './reason.js';

/** The metrics that one member reports about itself. */
export interface MemberNumbers extends CommonNumbers {
  readonly role: 'leader' | 'follower' | 'learner' | 'lost';
  /** The current revision of the member's data. */
  readonly revision: number;
  readonly dbBytes: number;
}

/** The health of one member. An unreachable member is `unknown`, which never counts as healthy. */
export type MemberHealth = Member<MemberReason, MemberNumbers>;

/** The health of a cluster: healthy, or unhealthy with all reasons. */
export type ClusterHealth = Cluster<ClusterReason, MemberHealth>;

/** The thresholds of the health check. */
export interface HealthBounds {
  /** Raft entries a member may be behind the leader. */
  readonly maxLag: number;
  /** The maximum age of a response, in milliseconds. */
  readonly freshMs: number;
}

/**
 * A lag of 1000 entries is well below the 5000 that a leader keeps for slow followers after a snapshot, so such a member still catches up
 * from the log. The upgrade engine has its own limit.
 */
export const defaultBounds: HealthBounds = { maxLag: 1_000, freshMs: 5_000 };

/** Formats a cluster's health as text: the verdict, one line per member and one line per reason. */
export function printHealth(health: ClusterHealth): string {
  return print(health, describeReason);
}
