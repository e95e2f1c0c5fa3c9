import type { MemberReport as Report } from '@moult/member-probe/internal';
import type { HashKv } from '../client/hash-kv.js';
import type { ListedMember } from '../client/members.js';
import type { HealthPage, Live, MemberStatus } from '../client/status.js';

/** The state that a member reports about itself. Only `health` involves other members. */
export interface MemberFacts {
  readonly kind: 'answered';
  readonly status: MemberStatus;
  /** The cluster's members according to this member's own data. */
  readonly members: readonly ListedMember[];
  readonly health: HealthPage;
  /** Whether the member can read its own data, with or without a quorum. */
  readonly live: Live | 'unread';
  readonly hash: ObservedHash;
}

/** One member's response, or the reason why it was unreachable. */
export type MemberReport = Report<MemberFacts>;

/** The hash of a member's data at the common revision, or the reason why it is unknown. */
export type ObservedHash = HashKv | { readonly kind: 'unread'; readonly because: string };

/** One observation of a cluster. */
export interface ClusterObservation {
  /** The start of the observation; no report is older. */
  readonly at: number;
  readonly members: readonly MemberReport[];
}
