import { leaderReasons, progressReasons } from '@moult/member-probe';
import { type Consensus, goDurationMs, judgeReport } from '@moult/member-probe/internal';
import type { ObservedMembers, MemberFacts, MemberReport } from '../gather/observation.js';
import type { HealthBounds, MemberHealth, MemberNumbers } from './health.js';
import { leaderName, type Names, voterNames } from './names.js';
import type { MemberReason } from './reason.js';

/** The observation, majority view and thresholds with which a member is compared. */
export interface Standard {
  readonly seen: ObservedMembers;
  readonly names: Names;
  readonly consensus: Consensus;
  readonly bounds: HealthBounds;
}

type Rule = (facts: MemberFacts, standard: Standard) => readonly MemberReason[];

const rules: readonly Rule[] = [role, leader, peers, progress, contact, gossip];

/** Evaluates one member's health from its own report. Its peers' reports can only make it unhealthy. */
export function judgeMember(report: MemberReport, standard: Standard): MemberHealth {
  return judgeReport(report, {
    at: standard.seen.at,
    freshMs: standard.bounds.freshMs,
    nameOf: ({ self }) => self.node,
    reasonsOf: (facts) => rules.flatMap((rule) => rule(facts, standard)),
    numbersOf: (facts) => numbersOf(facts, standard),
  });
}

function role({ self }: MemberFacts): readonly MemberReason[] {
  if (self.raft === null) return [{ kind: 'not-a-server' }];
  const { state } = self.raft;
  return state === 'leader' || state === 'follower' ? [] : [{ kind: 'no-role', state }];
}

function leader(facts: MemberFacts, { names, consensus }: Standard): readonly MemberReason[] {
  return leaderReasons(leaderName(facts, names), consensus);
}

function peers(facts: MemberFacts, { names, consensus }: Standard): readonly MemberReason[] {
  const lists = voterNames(facts, names);
  const twice = lists.find((name, at) => lists.indexOf(name) !== at);
  const same = lists.join(' ') === consensus.voters.join(' ');
  return [
    ...(lists.includes(facts.self.node) ? [] : [{ kind: 'not-a-voter' } as const]),
    ...(twice === undefined ? [] : [{ kind: 'peer-twice', peer: twice } as const]),
    ...(same ? [] : [{ kind: 'other-peers', lists, most: consensus.voters } as const]),
  ];
}

function progress({ self }: MemberFacts, { consensus, bounds }: Standard): readonly MemberReason[] {
  return self.raft === null ? [] : progressReasons(self.raft, consensus, bounds.maxLag);
}

/**
 * Reports a follower whose last contact with the leader is older than its heartbeat timeout. A shorter gap is normal, and starts no
 * election.
 */
function contact({ self }: MemberFacts, { bounds }: Standard): readonly MemberReason[] {
  if (self.raft?.state !== 'follower') return [];
  const own = self.settings['ConsulRaftHeartbeatTimeout'];
  const allowedMs = (typeof own === 'string' ? goDurationMs(own) : null) ?? bounds.maxContactMs;
  const ms = self.raft.lastContactMs;
  return ms === null || ms > allowedMs ? [{ kind: 'leader-unheard', ms, allowedMs }] : [];
}

/**
 * Reports a member that other members see as failed in gossip. Views of members without a leader are ignored, because a partitioned member
 * reports all others as failed. So are those of servers without a vote, which may not have joined this cluster at all.
 */
function gossip({ self }: MemberFacts, { seen, consensus }: Standard): readonly MemberReason[] {
  const sightings = seen.members.flatMap(({ answer }) => {
    if (answer.kind === 'silent' || answer.self.node === self.node || answer.leader === null) return [];
    if (!consensus.voters.includes(answer.self.node)) return [];
    const status = answer.gossip.find(({ name }) => name === self.node)?.status ?? 'unknown';
    return status === 'alive' ? [] : [{ by: answer.self.node, status }];
  });
  const [first] = sightings;
  if (first === undefined) return [];
  return [{ kind: 'gossip', status: first.status, seenBy: sightings.map(({ by }) => by) }];
}

function numbersOf(facts: MemberFacts, { names, consensus }: Standard): MemberNumbers | null {
  const { raft, version } = facts.self;
  if (raft === null) return null;
  return {
    role: raft.state,
    version,
    term: raft.term,
    appliedIndex: raft.appliedIndex,
    lag: Math.max(0, consensus.leaderIndex - raft.appliedIndex),
    voters: voterNames(facts, names),
    leader: leaderName(facts, names),
    lastContactMs: raft.lastContactMs,
  };
}
