import {
  type ClusterHealth as Cluster,
  type MemberHealth as Member,
  type MemberNumbers as CommonNumbers,
  printHealth as print,
} from '@moult/member-probe/internal';
import { type ClusterReason, describeReason, type MemberReason } from './reason.js';

/** The metrics of one member. Its term is its timeline; its index and lag are in bytes of WAL. */
export interface MemberNumbers extends CommonNumbers {
  /** `synchronous`: commits wait for this standby, or for a quorum that includes it. `lost`: it follows no primary. */
  readonly role: 'leader' | 'synchronous' | 'replica' | 'lost';
}

/** The health of one member. An unreachable member is `unknown`, which never counts as healthy. */
export type MemberHealth = Member<MemberReason, MemberNumbers>;

/** The health of a cluster: healthy, or unhealthy with all reasons. */
export type ClusterHealth = Cluster<ClusterReason, MemberHealth>;

/** The thresholds of the health check. */
export interface HealthBounds {
  /** The maximum replay lag, in bytes of WAL. */
  readonly maxLag: number;
  /** The maximum age (ms) of a response, and of the last message from a primary that has written since. */
  readonly freshMs: number;
}

/** The default lag limit is 8 MiB: half a WAL segment, which replays within a second. The upgrade engine has its own limit. */
export const defaultBounds: HealthBounds = { maxLag: 8 * 1024 * 1024, freshMs: 5_000 };

/** Formats a cluster's health as text: the verdict, one line per member and one line per reason. */
export function printHealth(health: ClusterHealth): string {
  return print(health, describeReason);
}
