import {
  type ClusterHealth as Cluster,
  type MemberHealth as Member,
  type MemberNumbers as CommonNumbers,
  printHealth as print,
} from '@moult/member-probe/internal';
import { type ClusterReason, describeReason, type MemberReason } from './reason.js';

/** The metrics that one member reports about itself. */
export interface MemberNumbers extends CommonNumbers {
  readonly role: 'leader' | 'follower' | 'candidate' | 'other';
  readonly lastContactMs: number | null;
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
  /** The maximum time since a follower's last contact with the leader (ms). Used if the member does not report its heartbeat timeout. */
  readonly maxContactMs: number;
}

/**
 * The default health thresholds. The lag limit of 250 entries is autopilot's own MaxTrailingLogs, and 5 s is Raft's heartbeat timeout with
 * the default multiplier.
 */
export const defaultBounds: HealthBounds = { maxLag: 250, freshMs: 5_000, maxContactMs: 5_000 };

/** Formats a cluster's health as text: the verdict, one line per member and one line per reason. */
export function printHealth(health: ClusterHealth): string {
  return print(health, describeReason);
}
