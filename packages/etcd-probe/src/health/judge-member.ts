import { leaderReasons, progressReasons } from '@moult/member-probe';
import { judgeReport } from '@moult/member-probe/internal';
import type { ClusterObservation, MemberFacts, MemberReport } from '../gather/observation.js';
import type { Consensus } from './consensus.js';
import type { HealthBounds, MemberHealth, MemberNumbers } from './health.js';
import { leaderName, ownName, voterNames } from './names.js';
import type { MemberReason } from './reason.js';

/** The observation, majority view and thresholds with which a member is compared. */
export interface Standard {
  readonly seen: ClusterObservation;
  readonly consensus: Consensus;
  readonly bounds: HealthBounds;
}

type Rule = (facts: MemberFacts, standard: Standard) => readonly MemberReason[];

const rules: readonly Rule[] = [cluster, leader, voters, progress, complaints, health, alive];

/** Evaluates one member's health from its own report. */
export function judgeMember(report: MemberReport, standard: Standard): MemberHealth {
  return judgeReport(report, {
    at: standard.seen.at,
    freshMs: standard.bounds.freshMs,
    nameOf: ownName,
    reasonsOf: (facts) => rules.flatMap((rule) => rule(facts, standard)),
    numbersOf: (facts) => numbersOf(facts, standard),
  });
}

function cluster({ status }: MemberFacts, { consensus }: Standard): readonly MemberReason[] {
  const most = consensus.clusterId ?? status.clusterId;
  return status.clusterId === most ? [] : [{ kind: 'other-cluster', id: status.clusterId, most }];
}

function leader(facts: MemberFacts, { consensus }: Standard): readonly MemberReason[] {
  return leaderReasons(leaderName(facts), consensus);
}

function voters(facts: MemberFacts, { consensus }: Standard): readonly MemberReason[] {
  const lists = voterNames(facts);
  const same = lists.join(' ') === consensus.voters.join(' ');
  const counted = lists.includes(ownName(facts));
  return [
    ...(facts.status.learner ? [{ kind: 'learner' } as const] : []),
    ...(counted || facts.status.learner ? [] : [{ kind: 'not-a-voter' } as const]),
    ...(same ? [] : [{ kind: 'other-voters', lists, most: consensus.voters } as const]),
  ];
}

function progress({ status }: MemberFacts, { consensus, bounds }: Standard): readonly MemberReason[] {
  return progressReasons(status, consensus, bounds.maxLag);
}

/** Every member's status lists all alarms, each with the id of the affected member. */
function complaints({ status }: MemberFacts): readonly MemberReason[] {
  return status.errors.map((says) => ({ kind: 'complains', says }));
}

function health({ health: page }: MemberFacts): readonly MemberReason[] {
  return page.kind === 'well' ? [] : [{ kind: 'unwell', because: page.because }];
}

/** Reports a member that fails `/livez`: it cannot read its own data, and needs a restart. A member that only lacks a quorum still passes. */
function alive({ live }: MemberFacts): readonly MemberReason[] {
  return live === 'not-live' ? [{ kind: 'not-live' }] : [];
}

function numbersOf(facts: MemberFacts, { consensus }: Standard): MemberNumbers {
  const { status } = facts;
  return {
    role: roleOf(facts),
    version: status.version,
    term: status.term,
    appliedIndex: status.appliedIndex,
    lag: Math.max(0, consensus.leaderIndex - status.appliedIndex),
    revision: status.revision,
    voters: voterNames(facts),
    leader: leaderName(facts),
    dbBytes: status.dbBytes,
  };
}

function roleOf({ status }: MemberFacts): MemberNumbers['role'] {
  if (status.learner) return 'learner';
  if (status.leaderId === null) return 'lost';
  return status.leaderId === status.memberId ? 'leader' : 'follower';
}
