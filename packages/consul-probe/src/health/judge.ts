import { answersOf } from '@moult/member-probe';
import { type Consensus, judgeCluster, membersAskedTwice } from '@moult/member-probe/internal';
import type { ClusterObservation, ObservedMembers } from '../gather/observation.js';
import { consensusOf } from './consensus.js';
import { type ClusterHealth, defaultBounds, type HealthBounds, type MemberHealth } from './health.js';
import { judgeMember } from './judge-member.js';
import { nameOf, type Names, namesOf } from './names.js';
import type { ClusterReason } from './reason.js';

/** The health of each member, in the order of the reports, and the majority view. */
export interface MembersJudged {
  readonly names: Names;
  readonly consensus: Consensus;
  readonly members: readonly MemberHealth[];
}

/** Evaluates each member's health, without a verdict on the cluster. Pure. */
export function judgeMembers(seen: ObservedMembers, bounds: HealthBounds = defaultBounds): MembersJudged {
  const names = namesOf(seen);
  const consensus = consensusOf(seen, names);
  const members = seen.members.map((report) => judgeMember(report, { seen, names, consensus, bounds }));
  return { names, consensus, members };
}

/**
 * Evaluates the health of an observed cluster. Pure. Every voter must have been queried, must have responded itself, and must agree with
 * the others. Anything unknown counts as unhealthy.
 */
export function judge(seen: ClusterObservation, bounds: HealthBounds = defaultBounds): ClusterHealth {
  const { names, consensus, members } = judgeMembers(seen, bounds);
  const twice = membersAskedTwice(members).map(({ kind, member: node, labels }) => ({ kind, node, labels }));
  return judgeCluster(members, {
    ...consensus,
    at: seen.at,
    versions: answersOf(seen).map(({ self }) => self.version),
    membership: [...twice, ...unasked(seen, names, consensus)],
    others: autopilotReasons(seen, consensus),
  });
}

/** Reports voters that were not queried, because their health is unknown. */
function unasked(seen: ObservedMembers, names: Names, { voters }: Consensus): readonly ClusterReason[] {
  const facts = answersOf(seen);
  const answered = new Set(facts.map(({ self }) => self.nodeId));
  const peers = new Map(facts.flatMap(({ peers: all }) => all.map((peer) => [peer.id, peer])));
  const missing = [...peers.values()].filter(
    (peer) => !answered.has(peer.id) && voters.includes(nameOf(names, peer)),
  );
  // Count the addresses that did not respond. It is unknown which servers they belong to, so that many voters may be missing from the
  // responses without being reported as "not queried".
  const silent = seen.members.length - facts.length;
  if (missing.length <= silent) return [];
  return missing.map((peer) => ({ kind: 'unasked-voter', node: nameOf(names, peer), address: peer.address }));
}

/**
 * Reports the voters that autopilot flags as unhealthy. Autopilot's report lags by seconds, so it makes only the cluster unhealthy, and
 * does not change the health of individual members. Upgrades skip this check, because their bake time covers it.
 */
function autopilotReasons(
  { autopilot }: ClusterObservation,
  { voters }: Consensus,
): readonly ClusterReason[] {
  if (autopilot.kind === 'unread') return [{ kind: 'autopilot-unread', because: autopilot.because }];
  const { servers } = autopilot.health;
  const doubted = voters.filter((voter) => !servers.some(({ name, healthy }) => name === voter && healthy));
  if (doubted.length === 0) return [];
  return [{ kind: 'autopilot-doubts', from: autopilot.from, servers: doubted }];
}
