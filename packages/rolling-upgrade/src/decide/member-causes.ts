import { subjectOf } from '../journal/progress.js';
import { notYet, type Verdict } from '../journal/verdict.js';
import type { GateName } from '../model/gate-name.js';
import { byNode } from '../model/index-of.js';
import { describeProblems, listProblems } from '../model/list-problems.js';
import type { Subject } from '../model/step-name.js';
import type { Situation } from './site.js';

/** The gates that only repeat that a node's member does not answer. */
const symptomGates: ReadonlySet<string> = new Set<GateName>([
  'caught-up',
  'sentinel-readable',
  'version-right',
]);

/** Orders the evidence of a wait or a halt for the operator: the members' problems come first, and each only once. That decides nothing. */
export function putCausesFirst(
  situation: Situation,
  subject: Subject,
  verdicts: readonly Verdict[],
): readonly Verdict[] {
  const isSilent = byNode(situation.observation.service.members).get(subject)?.answer.kind === 'silent';
  const isExplained =
    isSilent && verdicts.some(({ on }) => on === 'tolerance-restored' || on === 'service-runs');
  const gates = verdicts.filter(({ on }) => on !== 'member-health' && !(isExplained && symptomGates.has(on)));
  const failures = verdicts.filter(({ on }) => on === 'member-health');
  const causes = listMemberCauses(situation).filter(
    ({ says }) => !failures.some((failure) => says.startsWith(failure.says)),
  );
  return [...failures, ...causes, ...gates];
}

/** The reported problems of the members that should be running. */
function listMemberCauses(situation: Situation): readonly Verdict[] {
  return situation.observation.service.members.flatMap((member) => {
    const { answer } = member;
    const hasCause = answer.problems !== undefined || (answer.kind === 'silent' && answer.isUnfit === true);
    if (!hasCause || isStoppedByRun(situation, member.node)) return [];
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
