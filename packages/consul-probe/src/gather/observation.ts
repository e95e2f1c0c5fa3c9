import type { MemberReport as Report } from '@moult/member-probe/internal';
import type { AgentSelf, GossipMember } from '../client/agent.js';
import type { AutopilotHealth } from '../client/autopilot.js';
import type { RaftServer } from '../client/raft.js';

/** The state that a member reports about itself. None of these requests is forwarded to another member. */
export interface MemberFacts {
  readonly kind: 'answered';
  readonly self: AgentSelf;
  /** The Raft address of the leader that this member follows. */
  readonly leader: string | null;
  /** The Raft peers according to this member's own copy of the configuration. */
  readonly peers: readonly RaftServer[];
  readonly gossip: readonly GossipMember[];
}

/** One member's response, or the reason why it was unreachable. */
export type MemberReport = Report<MemberFacts>;

/** Autopilot's report on all servers. It lags, so it can make a cluster count as unhealthy but never as healthy. */
export type AutopilotReport =
  | { readonly kind: 'unread'; readonly because: string }
  | { readonly kind: 'read'; readonly from: string; readonly at: number; readonly health: AutopilotHealth };

/** The members' reports from one observation. */
export interface ObservedMembers {
  /** The start of the observation; no report is older. */
  readonly at: number;
  readonly members: readonly MemberReport[];
}

/** One observation of a cluster: the members' reports and autopilot's. */
export interface ClusterObservation extends ObservedMembers {
  readonly autopilot: AutopilotReport;
}
