import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { describeDataDoubt } from './data-lines.js';

/** The leader, term and number of healthy voters, as shown during a rollout. */
export interface Leadership {
  readonly leader: string | null;
  readonly term: number;
  readonly voters: number;
  readonly members: number;
  /** Set during an election: a majority of members is reachable, and none of them names a reachable leader. */
  readonly isElecting?: true;
  /** Set if the service has no leader. `voters` then counts the healthy members. */
  readonly isLeaderless?: true;
  /** Set if no member answered, which says nothing about their health. */
  readonly isUnknown?: true;
}

/** Summarizes the members' own reports. Pure. */
export function leadershipOf({ members, groups }: ObservedService): Leadership {
  const answers = members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' ? [{ node, answer }] : [],
  );
  if (answers.length === 0)
    return { isUnknown: true, leader: null, term: 0, voters: 0, members: members.length };
  const latest = Math.max(0, ...answers.map(({ answer }) => answer.term ?? 0));
  const leaders = answers
    .filter(({ answer }) => (answer.term ?? 0) === latest)
    .map(({ answer }) => answer.leader);
  const voting = answers.filter(({ node, answer }) => answer.healthy && answer.voters.includes(node));
  if (groups !== undefined && answers.every(({ answer }) => answer.leader === undefined))
    return { isLeaderless: true, leader: null, term: 0, voters: voting.length, members: members.length };
  const leader = leaders.find((one) => one != null) ?? null;
  // A named leader counts only if it responds or a healthy voter exists, because followers keep naming a stopped leader until their
  // election timeout expires.
  const isLed = voting.length > 0 || answers.some(({ node }) => node === leader);
  const nonVoters = answers.filter(({ answer }) => answer.healthy && answer.isNonVoter === true);
  return {
    ...(!isLed && answers.length > members.length / 2 ? { isElecting: true } : {}),
    leader,
    term: latest,
    voters: voting.length,
    members: members.length - nonVoters.length,
  };
}

/**
 * The first line of a status; null if there is nothing to say. Safety rule: a cluster is not called healthy while some of its data is
 * unavailable, or may be. Pure.
 */
export function formatHeadline(service: ObservedService): string | null {
  const leadership = leadershipOf(service);
  // Without a healthy member, the usual line claims nothing, and may name the cause.
  const doubt = leadership.voters === 0 ? undefined : describeDataDoubt(service);
  // A described service has a leader, but no terms.
  if (doubt === undefined)
    return leadership.leader === null ? leadershipLine(null, leadership) : electionLine(null, leadership);
  const { voters, members, leader } = leadership;
  const led = leader === null ? '' : `, leader ${leader}`;
  return `${doubt}; ${String(voters)} of ${String(members)} members are up${led}`;
}

/** Describes a change in leadership; null if there is nothing new to show. */
export function leadershipLine(before: Leadership | null, now: Leadership): string | null {
  if (JSON.stringify(before) === JSON.stringify(now)) return null;
  if (now.isUnknown === true) return before === null ? null : 'no member answers';
  if ((now.isLeaderless ?? before?.isLeaderless) === true)
    return `${String(now.voters)} of ${String(now.members)} members are healthy`;
  return now.term === 0 && before === null ? null : electionLine(before, now);
}

function electionLine(before: Leadership | null, now: Leadership): string | null {
  const leader = now.leader === null ? 'no leader' : `leader ${now.leader}`;
  const rise = before === null || before.isUnknown === true ? 0 : now.term - before.term;
  const term = now.term === 0 ? '' : `, term ${String(now.term)}${rise > 0 ? ` (+${String(rise)})` : ''}`;
  if (now.isElecting === true) {
    const isRepeated = before?.isElecting === true && rise === 0;
    return isRepeated ? null : `electing a leader${term}`;
  }
  return `${String(now.voters)} of ${String(now.members)} are healthy voters, ${leader}${term}`;
}
