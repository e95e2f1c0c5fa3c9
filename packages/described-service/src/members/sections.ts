import { reasonOf } from '@moult/member-probe/internal';
import type { Description, Section } from '../format/description.js';
import { type Answers, testCondition, valueAt } from '../format/expression.js';
import { applies, type Respondent, toAnswers } from './collect.js';
import { addVersion, failedChecks, findDowntime } from './conclude.js';
import { judgeData, reportUncheckedData } from './data-health.js';
import type { MemberState } from './state.js';

/** Evaluates a key that has calls of its own. Safety rule: a check whose call has failed does not hold. Pure. */
export function judgeSection(
  description: Description,
  section: Section,
  respondent: Respondent,
): Partial<MemberState> {
  const given = description[section];
  const failed = respondent.replies.find((reply) => 'error' in reply);
  if (given === undefined || failed !== undefined)
    return judgeUnchecked(
      description,
      section,
      `${section} could not be checked: ${reasonOf(failed?.error)}`,
    );
  const answers = addVersion(description, toAnswers(respondent));
  const redact = (text: string): string => respondent.member.redact(text);
  if (section === 'data') return judgeDataSection(description, answers, respondent);
  if ('stop' in given) return { removePeer: failedChecks(given, answers).map(redact) };
  if ('done' in given) {
    const result = testCondition(answers, given.done);
    return {
      finalize: typeof result === 'string' ? redact(result) : result,
      ...(given.levels !== undefined && { levels: readLevels(given.levels, answers) }),
    };
  }
  if (section === 'safeToUpgrade')
    return {
      safeToUpgrade: given.checks.map(
        (check) => failedChecks({ checks: [check] }, answers).map(redact)[0] ?? null,
      ),
    };
  const { items, blockers } = findDowntime(given, answers);
  return {
    [section]: [...failedChecks(given, answers), ...blockers].map(redact),
    ...('downtime' in given && { downtime: items.map((one) => ({ ...one, name: redact(one.name) })) }),
    ...(blockers.length > 0 && { whyDowntimeUnknown: redact(blockers.join('; ')) }),
  };
}

/** A member that gets none of the calls about the data, such as one that stores none, leaves the checks to the others. */
function judgeDataSection(
  { data }: Description,
  answers: Answers,
  respondent: Respondent,
): Partial<MemberState> {
  const calls = Object.values(data?.ask ?? {});
  const isAsked =
    calls.length === 0 || calls.some((call) => call.shared === true || applies(call, respondent));
  return data !== undefined && isAsked ? { data: judgeData(data, answers, respondent.member) } : {};
}

function readLevels(
  sources: Readonly<Record<string, string>>,
  answers: Answers,
): NonNullable<MemberState['levels']> {
  return Object.fromEntries(
    Object.entries(sources).flatMap(([feature, source]) => {
      const [series] = /^\d+\.\d+/.exec(valueAt(answers, source) ?? '') ?? [];
      return series === undefined ? [] : [[feature, series]];
    }),
  );
}

function judgeUnchecked(
  { safeToStop, safeToUpgrade }: Description,
  section: Section,
  because: string,
): Partial<MemberState> {
  if (section === 'safeToUpgrade') return { safeToUpgrade: safeToUpgrade?.checks.map(() => because) ?? [] };
  if (section === 'data') return { data: reportUncheckedData(because) };
  if (section === 'finalize' || section === 'removePeer') return { [section]: because };
  const listsDowntime = section === 'safeToStop' && safeToStop?.downtime !== undefined;
  return { [section]: [because], ...(listsDowntime && { whyDowntimeUnknown: because }) };
}
