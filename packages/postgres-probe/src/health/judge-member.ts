import { judgeReport } from '@moult/member-probe/internal';
import type { MemberFacts, MemberReport } from '../gather/observation.js';
import { type Consensus, followed, isSenderSilent } from './consensus.js';
import { isDelayed, leads } from '../gather/position.js';
import type { HealthBounds, MemberHealth, MemberNumbers } from './health.js';
import type { MemberReason } from './reason.js';

/** The time, majority view and thresholds with which a member is compared. */
export interface Standard {
  readonly at: number;
  readonly consensus: Consensus;
  readonly bounds: HealthBounds;
}

type Rule = (facts: MemberFacts, standard: Standard) => readonly MemberReason[];

const rules: readonly Rule[] = [system, running, failsafe, leader, timeline, lag, pages, order];

/** Evaluates one member's health from its own report. */
export function judgeMember(report: MemberReport, standard: Standard): MemberHealth {
  return judgeReport(report, {
    at: standard.at,
    freshMs: standard.bounds.freshMs,
    nameOf: ({ patroni }) => patroni.name,
    reasonsOf: (facts) => rules.flatMap((rule) => rule(facts, standard)),
    numbersOf: (facts) => numbersOf(facts, standard),
  });
}

function system({ database }: MemberFacts, { consensus }: Standard): readonly MemberReason[] {
  const most = consensus.system ?? database.system;
  return database.system === most ? [] : [{ kind: 'other-system', id: database.system, most }];
}

function running({ patroni }: MemberFacts): readonly MemberReason[] {
  return patroni.state === 'running' ? [] : [{ kind: 'not-running', state: patroni.state }];
}

/** In failsafe mode no failover is possible, and the primary demotes itself as soon as any member stops responding. */
function failsafe({ patroni }: MemberFacts): readonly MemberReason[] {
  const state = 'in failsafe mode: the primary cannot reach the store of the leader lock';
  return patroni.failsafe === true ? [{ kind: 'not-running', state }] : [];
}

function leader(facts: MemberFacts, standard: Standard): readonly MemberReason[] {
  if (facts.database.recovering) return following(facts, standard);
  const most = standard.consensus.leader?.patroni.name ?? null;
  if (most === facts.patroni.name) return [];
  return [most === null ? { kind: 'no-leader' } : { kind: 'leads-too', leader: most }];
}

function following(facts: MemberFacts, { consensus, bounds }: Standard): readonly MemberReason[] {
  const { receiver } = facts.database;
  if (receiver?.status !== 'streaming') return [{ kind: 'not-streaming', log: logFor(facts, consensus) }];
  if (isSenderSilent(facts, consensus.leader, bounds.freshMs))
    return [{ kind: 'sender-silent', silentMs: receiver.silentMs ?? 0, allowedMs: bounds.freshMs }];
  const names = followed(facts, consensus, bounds.freshMs);
  const most = consensus.leader?.patroni.name;
  if (names === null || most === undefined) return [{ kind: 'no-leader' }];
  return names === most ? [] : [{ kind: 'other-leader', names, most }];
}

/** The replication slot of a member, as Patroni's `slot_name_from_member_name` names it. */
export function slotName(member: string): string {
  return member.toLowerCase().replaceAll(/[-.]/g, '_').slice(0, 63);
}

/** Safety rule: the WAL is not gone for a standby that can still fetch it from an archive. */
function logFor({ patroni, database }: MemberFacts, { leader }: Consensus): 'gone' | 'unknown' {
  return database.restoresWal !== true && hasLostSlot(leader, patroni.name) ? 'gone' : 'unknown';
}

function hasLostSlot(leader: MemberFacts | null, member: string): boolean {
  return leader?.database.slots.some(({ name, wal }) => name === slotName(member) && wal === 'lost') === true;
}

/**
 * Whether the primary shows that a member which does not answer can no longer catch up. Safety rule: a missing slot does not show that, and
 * an archive may have the WAL. A member that Patroni lists is running, and may be copying the data anew.
 */
export function isStranded(member: string, leader: MemberFacts | null): boolean {
  if (leader === null || leader.database.archivesWal !== false) return false;
  if (leader.members.some(({ name }) => name === member)) return false;
  return hasLostSlot(leader, member) || leader.database.stranded?.includes(member) === true;
}

/** Compares timelines and their histories. Two diverged members may both be on timeline 2, so only the history tells them apart. */
function timeline({ database }: MemberFacts, { consensus }: Standard): readonly MemberReason[] {
  const highest = consensus.timeline ?? database.timeline;
  if (database.timeline !== highest) return [{ kind: 'old-term', term: database.timeline, highest }];
  const { history } = database;
  if (history.kind === 'unread') return [{ kind: 'history-unread', because: history.because }];
  const led = consensus.leader?.database.history;
  const isSame = led === undefined || led.kind === 'unread' || led.digest === history.digest;
  return isSame ? [] : [{ kind: 'other-history', timeline: database.timeline }];
}

/** A delayed standby only has to receive the WAL in time. */
function lag(facts: MemberFacts, { consensus, bounds }: Standard): readonly MemberReason[] {
  const { position, receiver } = facts.database;
  const reached = isDelayed(facts) ? (receiver?.received ?? position) : position;
  const entries = Math.max(0, consensus.leaderPosition - reached);
  return entries > bounds.maxLag ? [{ kind: 'behind', entries, allowed: bounds.maxLag }] : [];
}

function pages({ database }: MemberFacts): readonly MemberReason[] {
  return database.damagedPages === 0 ? [] : [{ kind: 'damaged-pages', pages: database.damagedPages }];
}

/**
 * Reports indexes whose order differs from this member's collation, because index scans then miss rows. A different locale version alone is
 * harmless.
 */
function order({ order: read = [] }: MemberFacts): readonly MemberReason[] {
  return read.flatMap((one): readonly MemberReason[] => {
    const { database } = one;
    if (one.kind === 'right') return [];
    if (one.kind === 'unread') return [{ kind: 'order-unread', database, because: one.because }];
    return [{ kind: 'wrong-order', database, index: one.index, says: one.says }];
  });
}

function numbersOf(facts: MemberFacts, { consensus, bounds }: Standard): MemberNumbers {
  const { database, members } = facts;
  return {
    role: roleOf(facts, followed(facts, consensus, bounds.freshMs)),
    version: database.version,
    term: database.timeline,
    appliedIndex: database.position,
    lag: Math.max(0, consensus.leaderPosition - database.position),
    voters: members.map(({ name }) => name).sort(),
    leader: followed(facts, consensus, bounds.freshMs),
  };
}

function roleOf(facts: MemberFacts, follows: string | null): MemberNumbers['role'] {
  if (leads(facts)) return 'leader';
  if (follows === null) return 'lost';
  return isSynchronous(facts, facts.patroni.name) ? 'synchronous' : 'replica';
}

/** Whether a member's Patroni lists the named member as a synchronous standby. */
export function isSynchronous({ members }: MemberFacts, name: string): boolean {
  const role = members.find((one) => one.name === name)?.role;
  return role === 'sync_standby' || role === 'quorum_standby';
}
