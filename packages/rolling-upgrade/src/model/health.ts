import { asSet, byNode } from './index-of.js';
import type { MemberAnswer, Observation } from './observation.js';
import { quorumOf } from './quorum.js';

/** A member's own status, or null if it is unreachable or the status is older than `freshMs`. */
export function answerOf(observation: Observation, node: string, freshMs: number): MemberAnswer | null {
  const seen = byNode(observation.service.members).get(node);
  if (seen === undefined || seen.answer.kind === 'silent') return null;
  return observation.at - seen.at > freshMs ? null : seen.answer;
}

/** Whether a member recently reported that it is healthy and a voter. */
export function isHealthyVoter(observation: Observation, node: string, freshMs: number): boolean {
  const answer = answerOf(observation, node, freshMs);
  return answer !== null && answer.healthy && asSet(answer.voters).has(node);
}

/** The leader according to the healthy members; null if they disagree or none responds. */
export function leaderOf(observation: Observation, freshMs: number): string | null {
  let leader: string | null = null;
  for (const { answer, at } of observation.service.members) {
    if (answer.kind === 'silent' || observation.at - at > freshMs) continue;
    if (!answer.healthy || answer.leader == null) continue;
    if (leader !== null && leader !== answer.leader) return null;
    leader = answer.leader;
  }
  return leader;
}

/**
 * The log index with which members are compared: that of the leader, which a driver reads before that of a member that seems to lag. So
 * neither the leader lags, nor a member that was read before a faster one. Undefined unless the leader of the current term has answered,
 * because a deposed one may be behind.
 */
export function leaderIndexOf(observation: Observation, freshMs: number): number | undefined {
  const name = leaderOf(observation, freshMs);
  const leader = name === null ? null : answerOf(observation, name, freshMs);
  if (leader?.leader !== name) return undefined;
  const isDeposed = observation.service.members.some(
    ({ answer }) =>
      answer.kind === 'answered' && answer.leader != null && (answer.term ?? 0) > (leader.term ?? 0),
  );
  return isDeposed ? undefined : leader.appliedIndex;
}

/** The message that a gate reports instead of a count of healthy members while {@link isElecting} holds. */
export const electing = 'the cluster is electing a leader';

/** Whether an election is in progress: a quorum of members responds, and none has a leader. With fewer members, the quorum is lost instead. */
export function isElecting(observation: Observation, freshMs: number): boolean {
  const { members } = observation.service;
  const answers = members
    .map(({ node }) => answerOf(observation, node, freshMs))
    .filter((one) => one !== null);
  return answers.length >= quorumOf(members.length) && answers.every(({ leader }) => leader === null);
}
