import type { MemberWork } from '@moult/rolling-upgrade/internal';
import type { Description } from '../format/description.js';
import { valueAt } from '../format/expression.js';
import { type FurtherCalls, type Respondent, toAnswers } from './collect.js';
import { addVersion } from './conclude.js';
import type { MemberState } from './state.js';

/**
 * Reads the measures under `progress` from a returning member. A failed call or a missing value gives no measure, and so extends no
 * deadline. Safety rule: a member that has caught up, or keeps crashing, is not measured, because its numbers would prolong other waits.
 */
export async function measureProgress(
  description: Description,
  respondent: Respondent,
  { node, problems, caughtUp = [] }: MemberState,
  further: FurtherCalls,
): Promise<readonly MemberWork[]> {
  const { progress } = description;
  const isBehind = problems.length > 0 || caughtUp.length > 0;
  if (progress === undefined || !isBehind || respondent.restarts !== undefined) return [];
  const replies = await further.ask(respondent, progress.ask ?? {});
  const measured = Object.fromEntries(
    replies.flatMap((one) => ('value' in one ? [[one.name, one.value]] : [])),
  );
  const answers = { ...addVersion(description, toAnswers(respondent)), ...measured };
  return progress.measures.flatMap(({ falls, rises = '', unit }) => {
    const text = valueAt(answers, falls ?? rises) ?? '';
    const value = Number(text);
    if (text === '' || !Number.isFinite(value)) return [];
    return { node, task: unit, done: falls === undefined ? value : -value, says: `${text} ${unit}` };
  });
}
