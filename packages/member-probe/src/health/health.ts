/** The metrics that one member reports about itself. */
export interface MemberNumbers {
  readonly role: string;
  readonly version: string;
  readonly term: number;
  readonly appliedIndex: number;
  /** Raft entries behind the leader. */
  readonly lag: number;
  /** The names of the voters according to this member. */
  readonly voters: readonly string[];
  /** The name of the leader according to this member. */
  readonly leader: string | null;
}

/** The health of one member. An unreachable member is `unknown`, which never counts as healthy. */
export interface MemberHealth<Reason, Numbers extends MemberNumbers> {
  readonly member: string;
  readonly label: string;
  readonly at: number;
  readonly kind: 'healthy' | 'unhealthy' | 'unknown';
  readonly reasons: readonly Reason[];
  readonly numbers: Numbers | null;
}

/** The health of a cluster: healthy, or unhealthy with all reasons. */
export interface ClusterHealth<Reason, Member extends MemberHealth<unknown, MemberNumbers>> {
  readonly kind: 'healthy' | 'unhealthy';
  readonly at: number;
  readonly reasons: readonly Reason[];
  readonly members: readonly Member[];
  /** The leader that most members follow. */
  readonly leader: string | null;
  /** The highest term among members that know a leader; among all, when none does. */
  readonly term: number | null;
  /** The voter list that most members report. A tie goes to the longest list. */
  readonly voters: readonly string[];
  readonly healthyVoters: number;
  /** How many more healthy voters may be lost with the quorum kept; negative when it is lost. */
  readonly failureTolerance: number;
  readonly versions: readonly string[];
  /** Warnings that do not affect health, one sentence each. Omitted if there are none. */
  readonly notes?: readonly string[];
}

/** The health of a cluster of any service. */
export type AnyHealth = ClusterHealth<unknown, MemberHealth<unknown, MemberNumbers>>;
