import { isIP } from 'node:net';
import { consensusAmong } from '@moult/member-probe';
import type { Consensus, LogPosition } from '@moult/member-probe/internal';
import {
  defaultSettings,
  type MemberProblem,
  type ProblemKind,
  type ObservedService,
  type UnsafeSetting,
} from '@moult/rolling-upgrade/internal';
import { type ConfiguredMember, positionMs, type ReplicaSetView, votersOf } from '../client/replica-set.js';
import type { Oplog, ServerView } from '../client/server.js';
import { byAge, compatibilityFact } from './rules.js';

/** Everything that one member reports about itself. */
export type MemberFacts = ReplicaSetView & ServerView & { readonly kind: 'answered' };

/** The primary, term and voters that most members agree on. */
export function consensusOf(all: readonly MemberFacts[]): Consensus {
  return consensusAmong(
    all.map((one) => ({
      name: one.name,
      leader: one.primary,
      voters: votersOf(one),
      term: one.term,
      index: one.appliedIndex,
    })),
  );
}

/** The states that a member leaves by itself. `RECOVERING` may be maintenance mode, which it does not leave. */
const passingStates: readonly string[] = ['STARTUP', 'STARTUP2', 'ROLLBACK'];

/** Why a member is not healthy; empty if it is. */
export function problemsOf(member: MemberFacts, consensus: Consensus): readonly MemberProblem[] {
  const voters = votersOf(member);
  const reachable = voters.filter((name) => member.reachable.includes(name));
  const lag = consensus.leaderIndex - positionOf(member).index;
  const isServing = member.state === 'PRIMARY' || member.state === 'SECONDARY';
  const rules: readonly (readonly [boolean, ProblemKind, string])[] = [
    [
      !isServing,
      passingStates.includes(member.state) ? 'catching-up' : 'unknown',
      `its state is ${member.state}`,
    ],
    [member.isTooStale, 'stale-data', 'it is too stale to catch up, and needs an initial sync'],
    [member.isLocked, 'blocked', 'it is locked by fsyncLock, and applies no writes'],
    [member.primary === null, 'no-quorum', 'it reports no primary'],
    [
      member.primary !== null && member.primary !== consensus.leader,
      'no-quorum',
      'it reports a different primary than the other members',
    ],
    [member.term < (consensus.term ?? 0), 'catching-up', 'it is in an old term'],
    [reachable.length * 2 <= voters.length, 'no-quorum', 'it does not reach a majority of the voters'],
    [
      lag > defaultSettings.maxLag,
      'catching-up',
      `it is ${String(Math.round((lag * positionMs) / 1_000))} s behind`,
    ],
  ];
  return rules.flatMap(([applies, kind, message]) => (applies ? [{ kind, message }] : []));
}

/** A member's position in the oplog, plus the delay that it is configured to keep. */
export function positionOf(member: MemberFacts): LogPosition {
  const index = member.appliedIndex + findDelayMs(member) / positionMs;
  return { index, leaderTerm: member.state === 'PRIMARY' ? member.term : null };
}

/** How far a member is configured to stay behind the primary (ms). */
export function findDelayMs({ name, members }: MemberFacts): number {
  return (members.find((one) => one.name === name)?.delaySeconds ?? 0) * 1_000;
}

/** The findings about the replica set as a whole: unsafe settings, warnings and the oplog window. */
export function clusterFindings(all: readonly MemberFacts[]): Omit<ObservedService, 'members'> {
  const view = all.find(({ state }) => state === 'PRIMARY') ?? all[0];
  if (view === undefined) return { guard: { kind: 'not-needed' }, unsafe: [] };
  const compatibility = [...new Set(all.flatMap((one) => one.compatibility))].toSorted(byAge);
  const [shortest = view] = all.toSorted(
    (one, other) => oplogWindowMs(one.oplog) - oplogWindowMs(other.oplog),
  );
  return {
    // MongoDB never removes an absent member.
    guard: { kind: 'not-needed' },
    unsafe: [...view.members.flatMap(unsafeMember), ...sharding(all), ...indexBuilds(all, view)],
    cautions: [...priorityCautions(view.members), ...hostNameCautions(view.members)],
    facts: { [compatibilityFact]: compatibility.join(' to ') },
    electionTimeoutMs: view.electionTimeoutMs,
    // How long a member may be down and still catch up from the oplog. The advice for a short window does not suggest `minRetentionHours`,
    // because a member forgets that setting when it restarts.
    catchUp: {
      node: shortest.name,
      setting: 'oplog window',
      windowMs: oplogWindowMs(shortest.oplog),
      remedy:
        'Connect mongosh to each member, and run "db.adminCommand({ replSetResizeOplog: 1, size: MEGABYTES })"',
    },
  };
}

/** How long the oplog keeps an entry (ms). One that is not full yet is assumed to fill at its average rate. */
export function oplogWindowMs({ spanMs, bytes, maxBytes, minRetentionMs }: Oplog): number {
  // Timestamps have whole seconds, so the span of a new oplog can be 0.
  const windowMs = Math.max(spanMs, 1_000) * Math.max(1, maxBytes / Math.max(bytes, 1));
  return Math.round(Math.max(windowMs, minRetentionMs));
}

function unsafeMember({
  name: node,
  isArbiter,
  delaySeconds,
  votes,
}: ConfiguredMember): readonly UnsafeSetting[] {
  const stalls = 'so majority writes can stall while another member is out';
  if (isArbiter)
    return [{ node, setting: 'arbiterOnly', value: 'true', because: `an arbiter has no data, ${stalls}` }];
  if (delaySeconds > 0) {
    const because = `a delayed member acknowledges writes late and never catches up, ${stalls}`;
    return [{ node, setting: 'secondaryDelaySecs', value: String(delaySeconds), because }];
  }
  const because = 'Moult upgrades only replica sets in which every member votes';
  return votes === 0 ? [{ node, setting: 'votes', value: '0', because }] : [];
}

function sharding(all: readonly MemberFacts[]): readonly UnsafeSetting[] {
  const because =
    'a sharded cluster must be upgraded as a whole, with its balancer stopped, which Moult does not do';
  return all
    .flatMap(({ name: node, clusterRole: value }) =>
      value === undefined ? [] : [{ node, setting: 'sharding.clusterRole', value, because }],
    )
    .slice(0, 1);
}

/**
 * Reports running index builds as unsafe, because a build waits for every voter. They are not reported if a voter is already unhealthy, so
 * that they do not block its repair.
 */
function indexBuilds(all: readonly MemberFacts[], view: MemberFacts): readonly UnsafeSetting[] {
  const consensus = consensusOf(all);
  const healthy = all.filter((one) => problemsOf(one, consensus).length === 0);
  if (healthy.length < votersOf(view).length) return [];
  const because = 'it would hang while a member is out; try again when it has finished';
  return view.indexBuilds.map((value) => ({ node: view.name, setting: 'index build', value, because }));
}

function hostNameCautions(members: readonly ConfiguredMember[]): readonly string[] {
  const names = members.map(({ host }) => host).filter((host) => isIP(host.replace(/^\[|\]$/g, '')) === 0);
  if (names.length === 0) return [];
  return [
    `The members find each other by name (${names.join(', ')}). If /etc/hosts resolves these names, the new image or user data must add those lines: the file is not carried over.`,
  ];
}

function priorityCautions(members: readonly ConfiguredMember[]): readonly string[] {
  const electable = members.filter(({ priority }) => priority > 0);
  if (new Set(electable.map(({ priority }) => priority)).size <= 1) return [];
  const priorities = electable.map(({ name, priority }) => `${name}: ${String(priority)}`).join(', ');
  return [
    `The members' priorities differ (${priorities}). One with a higher priority takes over when it is back, so expect a second change of primary.`,
  ];
}
