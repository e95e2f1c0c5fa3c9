import { answersOf } from '@moult/member-probe';
import { judgeCluster, membersAskedTwice } from '@moult/member-probe/internal';
import type { ListedMember } from '../client/members.js';
import type { ClusterObservation } from '../gather/observation.js';
import { consensusOf } from './consensus.js';
import { unequalHashes } from './hashes.js';
import { type ClusterHealth, defaultBounds, type HealthBounds } from './health.js';
import { judgeMember } from './judge-member.js';
import { nameOf } from './names.js';
import type { ClusterReason } from './reason.js';

/**
 * Evaluates the health of an observed cluster. Pure. Every voter must have been queried, must have responded itself, and must agree with
 * the others. Anything unknown counts as unhealthy.
 */
export function judge(seen: ClusterObservation, bounds: HealthBounds = defaultBounds): ClusterHealth {
  const consensus = consensusOf(seen);
  const members = seen.members.map((report) => judgeMember(report, { seen, consensus, bounds }));
  const unequal = unequalHashes(seen);
  return judgeCluster(members, {
    ...consensus,
    at: seen.at,
    versions: answersOf(seen).map(({ status }) => status.version),
    notes: notesOf(seen),
    membership: [...membersAskedTwice(members), ...unasked(seen)],
    others: unequal === null ? [] : [unequal],
  });
}

/**
 * Reports voters that were not queried, because their health is unknown. Learners do not affect health; the driver reports them as unsafe
 * settings.
 */
function unasked(seen: ClusterObservation): readonly ClusterReason[] {
  const facts = answersOf(seen);
  const answered = new Set(facts.map(({ status }) => status.memberId));
  const listed = new Map(facts.flatMap(({ members }) => members.map((one) => [one.id, one] as const)));
  const missing = [...listed.values()].filter(({ id, learner }) => !answered.has(id) && !learner);
  const never = missing.filter(({ name }) => name === null);
  const started = missing.filter(({ name }) => name !== null);
  // Count the unreachable members. Their names are unknown, so they may be the voters that seem not to have been queried.
  const silent = seen.members.length - facts.length;
  return [
    ...never.map((one) => ({ kind: 'never-started', id: nameOf(one), address: addressOf(one) }) as const),
    ...(started.length <= silent
      ? []
      : started.map(
          (one) => ({ kind: 'unasked-voter', member: nameOf(one), address: addressOf(one) }) as const,
        )),
  ];
}

/** Notes about learners that were not queried. They do not affect health, and matter only when another member is added. */
function notesOf(seen: ClusterObservation): readonly string[] {
  const facts = answersOf(seen);
  const answered = new Set(facts.map(({ status }) => status.memberId));
  const learners = new Map(
    facts.flatMap(({ members }) => members.filter((one) => one.learner).map((one) => [one.id, one] as const)),
  );
  return [...learners.values()]
    .filter(({ id }) => !answered.has(id))
    .map(
      (one) =>
        `${nameOf(one)} (${addressOf(one)}) is a learner and has no vote; promote or remove it before you upgrade or add another member`,
    );
}

function addressOf({ peerUrls }: ListedMember): string {
  return peerUrls.join(' ');
}
