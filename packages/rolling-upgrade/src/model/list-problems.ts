import type { ObservedMember } from './observation.js';
import type { MemberProblem, ProblemKind } from './problem.js';

/** The kinds that say how a member behaves, but not why. */
const symptoms: ReadonlySet<ProblemKind> = new Set<ProblemKind>([
  'catching-up',
  'no-quorum',
  'unknown',
  'unreachable',
]);

/** Why a member is not healthy, causes before symptoms. Empty if it is healthy. Also covers drivers that report no problems. Pure. */
export function listProblems({ node, answer }: Omit<ObservedMember, 'at'>): readonly MemberProblem[] {
  if (answer.kind === 'answered' && answer.healthy)
    return answer.voters.includes(node) || answer.isNonVoter === true
      ? []
      : [{ kind: 'unknown', message: 'it is not a voting member' }];
  const { problems = [] } = answer;
  if (problems.length > 0)
    return problems.toSorted(
      (one, other) => Number(symptoms.has(one.kind)) - Number(symptoms.has(other.kind)),
    );
  if (answer.kind === 'answered') return [{ kind: 'unknown', message: 'the cause is unknown' }];
  const { heard, because, isUnfit } = answer;
  if (isUnfit) return [{ kind: 'unfit-answer', message: describeUnfit(because) }];
  if (heard === undefined) return [{ kind: 'unreachable', message: `it does not answer: ${because}` }];
  return heard === 'no-rights'
    ? [{ kind: 'access-denied', message: `it refuses requests: ${because}` }]
    : [{ kind: 'unknown', message: `it is a learner, which has no vote: ${because}` }];
}

/** The message of the problem `unfit-answer`. Pure. */
export function describeUnfit(because: string): string {
  return `its answer does not fit the description: ${because}`;
}

/** Joins the messages of a member's problems. Pure. */
export function describeProblems(problems: readonly MemberProblem[]): string {
  return problems.map(({ message }) => message).join('; ');
}
