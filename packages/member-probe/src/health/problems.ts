import type { MemberProblem, ProblemKind } from '@moult/rolling-upgrade/internal';

const commonKinds: Readonly<Record<string, ProblemKind>> = {
  behind: 'catching-up',
  'old-term': 'catching-up',
  'no-leader': 'no-quorum',
  'other-leader': 'no-quorum',
};

/** Converts a member's reasons to problems. `kinds` classifies the service's own reasons; the cause of any other one is unknown. */
export function toProblems<Reason extends { readonly kind: string }>(
  reasons: readonly Reason[],
  describe: (reason: Reason) => string,
  kinds: Partial<Record<Reason['kind'], ProblemKind>>,
): readonly MemberProblem[] {
  const all: Readonly<Record<string, ProblemKind | undefined>> = { ...commonKinds, ...kinds };
  return reasons.map((reason) => ({
    kind: all[reason.kind] ?? 'unknown',
    message: `it ${describe(reason)}`,
  }));
}
