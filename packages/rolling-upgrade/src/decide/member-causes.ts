import { subjectOf } from '../journal/progress.js';
import { notYet, type Verdict } from '../journal/verdict.js';
import { describeProblems, listProblems } from '../model/list-problems.js';
import type { Situation } from './site.js';

/** The reported problems of the members that should be running, as further evidence for a wait or a halt. They decide nothing. */
export function listMemberCauses(situation: Situation): readonly Verdict[] {
  return situation.observation.service.members.flatMap((member) => {
    if (member.answer.problems === undefined || isStoppedByRun(situation, member.node)) return [];
    const problems = listProblems(member);
    return problems[0] === undefined
      ? []
      : notYet('member-health', `${member.node}: ${describeProblems(problems)}`, {
          problem: problems[0].kind,
        });
  });
}

function isStoppedByRun({ progress }: Situation, node: string): boolean {
  const { steps } = subjectOf(progress, node);
  return steps['take-down']?.kind === 'passed' && steps['start-service'] === undefined;
}
