import type { Headline, ReportVerdict } from '@moult/report/internal';

const words = { passed: 'PASSED', failed: 'FAILED', 'no-verdict': 'NO VERDICT' } as const;

/** Formats one figure of a report's headline; empty if it was not measured. Pure. */
export function figureLine(name: string, figure: Headline['writePause']): readonly string[] {
  return figure === null ? [] : [`${name}: ${figure.value} (${figure.note})`];
}

/**
 * Formats a rehearsal's verdict. A pass is one line that mentions the first undecided check, if any (the report has the rest). Any other
 * verdict is preceded by all of its causes.
 */
export function endLines({ kind, causes }: ReportVerdict): readonly string[] {
  const [first, ...rest] = causes.map(({ says }) => says);
  if (kind !== 'passed' || first === undefined)
    return [...causes.map(({ says }) => `  ${says}`), words[kind]];
  const remark = `${first.charAt(0).toLowerCase()}${first.slice(1).replace(/\.$/, '')}`;
  const more = rest.length === 0 ? '' : `; ${rest.length} more not judged, see the report`;
  return [`${words[kind]}; ${remark}${more}`];
}
