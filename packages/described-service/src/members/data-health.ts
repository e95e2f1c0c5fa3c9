import type { DataFinding, DataHealth } from '@moult/rolling-upgrade/internal';
import type { DataChecklist } from '../format/description.js';
import { type Answers, testCondition, valueAt } from '../format/expression.js';
import { failedChecks } from './conclude.js';
import type { DescribedMember } from './member.js';

/** Makes the checks under `data` with one member's answers. Safety rule: a check that cannot be evaluated is reported as unknown. Pure. */
export function judgeData(
  { summary, checks }: DataChecklist,
  answers: Answers,
  member: Pick<DescribedMember, 'node' | 'redact'>,
): DataHealth {
  const totals = summary === undefined ? undefined : valueAt(answers, summary);
  const findings = checks.flatMap((check) => {
    const severity = check.unavailable === true ? 'unavailable' : 'warning';
    return failedChecks({ checks: [check] }, answers).map((message): DataFinding => ({
      name: check.name,
      severity: testCondition(answers, check.that) === false ? severity : 'unknown',
      ...(check.perMember === true && { node: member.node }),
      message: member.redact(message),
    }));
  });
  return { ...(totals !== undefined && { summary: member.redact(totals) }), findings };
}

/** The state of the data if a call under `data` has failed. Pure. */
export function reportUncheckedData(because: string): DataHealth {
  return { findings: [{ name: 'unchecked', severity: 'unknown', message: because }] };
}

/**
 * Combines the members' results. A check of the whole cluster is reported once, and it is unknown only if no member could make it.
 * Safety rule: no member answers for another's own checks, and the lack of any result is unknown too. Pure.
 */
export function combineData(
  { checks }: DataChecklist,
  states: readonly { readonly node: string; readonly data?: DataHealth }[],
): DataHealth {
  const results = states.flatMap(({ data }) => data ?? []);
  const checked = results.filter(({ findings }) => !findings.some(isUnchecked));
  if (checked.length === 0) return results[0] ?? reportUncheckedData('no member can check the data');
  const unchecked = states.flatMap(({ node, data }) =>
    (data?.findings ?? []).filter(isUnchecked).map((finding) => ({ ...finding, node })),
  );
  const all = checked.flatMap(({ findings }) => findings);
  const byCheck = Map.groupBy(all, ({ name, node }) => JSON.stringify([name, node]));
  const findings = [...byCheck.values()].flatMap((same) => {
    const known = same.find(({ severity }) => severity !== 'unknown');
    const isMadeByNone = same.length === checked.length || same[0]?.node !== undefined;
    return known ?? (isMadeByNone ? same.slice(0, 1) : []);
  });
  const summary = checked.find((one) => one.summary !== undefined)?.summary;
  const hasOwnChecks = checks.some(({ perMember }) => perMember === true);
  return {
    ...(summary !== undefined && { summary }),
    findings: [...findings, ...(hasOwnChecks ? unchecked : [])],
  };
}

function isUnchecked({ name }: DataFinding): boolean {
  return name === 'unchecked';
}
