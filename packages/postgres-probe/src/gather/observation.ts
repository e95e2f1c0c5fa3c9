import type { MemberReport as Report } from '@moult/member-probe/internal';
import type { ClusterSettings, ListedMember, PatroniStatus } from '../client/patroni.js';
import type { MemberSlots } from '../client/logical-slots.js';
import type { IndexOrder } from '../client/order.js';
import type { DatabaseStatus } from '../client/status.js';

/** The state that one member's PostgreSQL and Patroni report. */
export interface MemberFacts {
  readonly kind: 'answered';
  readonly database: DatabaseStatus;
  /** The index check's result for each database with another collation version. Omitted if the check was not requested. */
  readonly order?: readonly (IndexOrder & { readonly database: string })[];
  /** The details of its logical slots. Omitted if it has none, or they were not requested. */
  readonly slots?: MemberSlots;
  readonly patroni: PatroniStatus;
  /** The cluster's members according to this member's Patroni. */
  readonly members: readonly ListedMember[];
  /** The cluster's dynamic configuration, as this member's Patroni reads it. */
  readonly settings: ClusterSettings;
}

/** One member's response, or the reason why it was unreachable. */
export type MemberReport = Report<MemberFacts>;

/** One observation of a cluster. */
export interface ClusterObservation {
  /** The start of the observation; no report is older. */
  readonly at: number;
  readonly members: readonly MemberReport[];
}
