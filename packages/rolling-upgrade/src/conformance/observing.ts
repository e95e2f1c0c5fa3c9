import type { MemberAnswer } from '../model/observation.js';
import { hasLeader } from '../plan/traits.js';
import { type Row, type Subject, waitForRecovery } from './subject.js';

/** Conformance checks for a driver's observations. */
export const seeing: readonly Row[] = [
  {
    name: 'in a healthy cluster, every member is healthy and reports the same leader, voters and digest',
    check: async (subject) => {
      const answers = await queryMembers(subject);
      const problems: string[] = [];
      for (const [node, answer] of answers) {
        if (answer === null || !answer.healthy) problems.push(`${node} is not reported as healthy`);
        else if ([...answer.voters].sort().join() !== [...subject.nodes].sort().join())
          problems.push(`${node} reports the wrong voters: ${answer.voters.join()}`);
      }
      if (!hasLeader(subject.driver.rules.traits)) return problems;
      const of = (pick: (answer: MemberAnswer) => string): number =>
        new Set([...answers.values()].map((one) => (one === null ? '' : pick(one)))).size;
      if (of((answer) => answer.leader ?? 'none') !== 1)
        problems.push('the members report different leaders');
      if ([...answers.values()].some((one) => one !== null && !reportsItsLog(one)))
        problems.push('a member omits its term, leader, index or digest');
      if (of((answer) => answer.digest ?? '') !== 1) problems.push('the members report different digests');
      return problems;
    },
  },
  {
    name: 'an observation reports every requested member, with a timestamp taken during the call',
    check: async (subject) => {
      const before = subject.now();
      const { members } = await subject.driver.look([...subject.nodes, 'nobody']);
      const after = subject.now();
      const problems = members
        .filter((one) => one.at < before || one.at > after)
        .map((one) => `${one.node} has a timestamp outside the call: ${String(one.at)}`);
      const names = members.map((one) => one.node).join();
      if (names !== [...subject.nodes, 'nobody'].join()) problems.push(`reported: ${names}`);
      return members.at(-1)?.answer.kind === 'silent'
        ? problems
        : [...problems, 'a member that does not exist is not reported as unreachable'];
    },
  },
  {
    name: 'a stopped member is reported as unreachable whatever its peers say, and as a healthy voter after a restart',
    check: async (subject) => {
      const [victim = ''] = await listFollowers(subject);
      const before = (await queryMembers(subject)).get(victim);
      await subject.stop(victim);
      await subject.wait(subject.settleMs);
      const away = (await queryMembers(subject)).get(victim);
      await subject.start(victim);
      await waitForRecovery(subject);
      const back = (await queryMembers(subject)).get(victim);
      const problems =
        away === null ? [] : [`${victim} was stopped, but is reported as ${JSON.stringify(away)}`];
      if (back?.healthy !== true || !back.voters.includes(victim))
        problems.push(`${victim} is not a healthy voter after its restart`);
      return [...problems, ...sameMember(before, back)];
    },
  },
];

function reportsItsLog({ term, leader, appliedIndex, digest }: MemberAnswer): boolean {
  return [term, leader, appliedIndex, digest].every((field) => field !== undefined);
}

/** Checks that a restarted member has kept its id, if the driver reports ids. */
function sameMember(
  before: MemberAnswer | null | undefined,
  back: MemberAnswer | null | undefined,
): readonly string[] {
  const [was, is] = [before, back].map((one) => one?.member ?? 'unknown');
  return was === is ? [] : [`the member ID changed from ${was ?? ''} to ${is ?? ''} in a restart`];
}

/** Each member's own status, or null if it is unreachable. */
export async function queryMembers(subject: Subject): Promise<ReadonlyMap<string, MemberAnswer | null>> {
  const { members } = await subject.driver.look(subject.nodes);
  return new Map(members.map(({ node, answer }) => [node, answer.kind === 'silent' ? null : answer]));
}

/** The leader according to the first member that reports one. */
export async function findLeader(subject: Subject): Promise<string> {
  for (const answer of (await queryMembers(subject)).values())
    if (answer?.leader != null) return answer.leader;
  return '';
}

/** All nodes except the leader. */
export async function listFollowers(subject: Subject): Promise<readonly string[]> {
  const leader = await findLeader(subject);
  return subject.nodes.filter((node) => node !== leader);
}
