import type { Description } from '../format/description.js';
import { type Answers, select, testCondition } from '../format/expression.js';
import { endsInEmptyList, isPath } from '../format/path.js';
import { type Collected, hasAnswered, type Respondent, toAnswers } from './collect.js';
import { addVersion } from './conclude.js';
import { findNoQuorum } from './no-quorum.js';
import type { MemberState } from './state.js';

/** The paths and expressions without a value that keep one member from passing, as clauses that begin with their keys. */
export type MissingPaths = Readonly<
  Record<'caughtUp' | 'health' | 'marker' | 'safeToStop', readonly string[]>
>;

/**
 * Lists the values that a member lacks. Safety rule: none counts while its node or the description explains that, because the member is still
 * starting, is restarted or has no quorum. Pure.
 */
export function listMissingPaths(
  description: Description,
  respondent: Collected,
  state: MemberState,
): MissingPaths {
  const { member, replies, bySection } = respondent;
  const readAnswers = (own: Respondent): Answers => addVersion(description, toAnswers(own));
  const listChecks = (section: 'caughtUp' | 'safeToStop'): readonly string[] => {
    const [, more = []] = bySection.find(([name]) => name === section) ?? [];
    const own = { member, replies: [...replies, ...more] };
    if (state.problems.length > 0 || (state[section] ?? []).length === 0 || !hasAnswered(own)) return [];
    return listUnknownChecks(description, section, readAnswers(own));
  };
  const isUnexplained = state.problems.length > 0 && !isExplained(description, respondent);
  const redact = (clauses: readonly string[]): readonly string[] => clauses.map((one) => member.redact(one));
  return {
    health: isUnexplained ? redact(listHealthPaths(description, readAnswers(respondent))) : [],
    caughtUp: redact(listChecks('caughtUp')),
    marker: lacksMarker(respondent, state)
      ? [`marker.read: ${description.marker?.read?.value ?? 'its answer'} has no value`]
      : [],
    safeToStop: redact(listChecks('safeToStop')),
  };
}

/** Safety rule: a read that has failed or was not sent says nothing about its path. */
function lacksMarker({ marker }: Collected, state: MemberState): boolean {
  const isRead = marker !== undefined && !('error' in marker);
  return isRead && state.problems.length === 0 && (state.marker ?? '') === '';
}

function isExplained(
  description: Description,
  { isStarting, restarts, unfinished, replies }: Respondent,
): boolean {
  return (
    (isStarting ?? restarts ?? unfinished) !== undefined || findNoQuorum(description, replies).length > 0
  );
}

/** Safety rule: `null`, an empty text and an empty list are values, with which services report that they have no leader or no peers. */
function hasValue(answers: Answers, source: string): boolean {
  try {
    if (source === '{address}' || select(answers, source).length > 0) return true;
    return !isPath(source) || endsInEmptyList(answers, source);
  } catch {
    return false;
  }
}

function listHealthPaths(description: Description, answers: Answers): readonly string[] {
  const missing = (['leader', 'voters', 'members'] as const).flatMap((key) => {
    const sources = [description[key] ?? []].flat();
    const isMissing = sources.length > 0 && !sources.some((source) => hasValue(answers, source));
    return isMissing ? `${key}: ${sources.join(', ')} has no value` : [];
  });
  const rows = description.healthy.map((row) => {
    if (typeof row === 'string') return describeUnknown(answers, row);
    const path = Object.keys(row).find((one) => !hasValue(answers, one));
    return path && `${path} has no value`;
  });
  // Safety rule: rows are alternatives, so the paths of one may belong to a state that no member is in.
  const [first] = rows;
  return rows.includes(undefined) ? missing : [...missing, `healthy row 1: ${String(first)}`];
}

/** Safety rule: a check that is false shows a state of the service, in which another check may rightly lack a value. */
function listUnknownChecks(
  description: Description,
  section: 'caughtUp' | 'safeToStop',
  answers: Answers,
): readonly string[] {
  const conditions = description[section]?.checks.map(({ that }) => that) ?? [];
  if (conditions.some((condition) => testCondition(answers, condition) === false)) return [];
  return conditions.flatMap((condition, at) => {
    const unknown = describeUnknown(answers, condition);
    return unknown === undefined ? [] : `${section} check ${String(at + 1)}: ${unknown}`;
  });
}

function describeUnknown(answers: Answers, condition: string): string | undefined {
  const result = testCondition(answers, condition);
  return typeof result === 'string' ? `it has no value (${result})` : undefined;
}
