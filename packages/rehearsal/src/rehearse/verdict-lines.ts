import { endLines, figureLine } from '@moult/operator/internal/traffic';
import {
  copyDurations,
  hasTerms,
  headlineOf,
  type RunReport,
  splitAbsences,
  stepColumns,
  summarizeStep,
} from '@moult/report/internal';
import { secondsText, spanText } from '@moult/rolling-upgrade/internal';
import type { JudgedOutcome } from '../report/outcome-schema.js';
import type { DrilledResult, JudgedResult } from '../report/result.js';

/** Optional parts of the summary. */
export interface SummaryOptions {
  /** Adds the time of each phase, and the memory used. */
  readonly verbose?: boolean;
  /** Path of the log file. */
  readonly log?: string;
}

/** The closing summary of a rehearsal: the main results first, the verdict in the last line. Pure. */
export function verdictLines(
  { outcome, report }: JudgedResult,
  { verbose = false, log }: SummaryOptions = {},
): readonly string[] {
  const { versions, lostWrites, writePause, nodeOut, load } = headlineOf(report);
  return [
    ...copyDurations(report).flatMap(({ caption, rows }) => [
      '',
      `${caption}:`,
      ...rows.map(([name, took]) => `${took.padStart(12)}  ${name}`),
    ]),
    '',
    versions,
    ...finalizationLine(outcome),
    lostWrites.sentence,
    ...figureLine('heavy load', load),
    ...figureLine('longest write pause', writePause),
    ...figureLine('longest time a node was out', nodeOut),
    ...quorumLine(report),
    formatTotalTime(outcome),
    ...(verbose ? phaseLines(outcome) : []),
    ...referenceLines({ outcome, report }, outcome.substitutions, log),
    ...recordLines(outcome),
    ...endLines(report.verdict),
  ];
}

/** The closing summary of a recovery drill: a table of its steps, and the verdict in the last line. Pure. */
export function summarizeDrill(
  { outcome, report }: DrilledResult,
  { log }: SummaryOptions = {},
): readonly string[] {
  const { service, steps, environment, verdict } = report;
  const rows = [stepColumns.map((name) => name.toLowerCase()), ...steps.map(summarizeStep)];
  const widths = stepColumns.map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return [
    '',
    `recovery drill of ${service.name} ${service.version}`,
    ...rows.map((row) =>
      `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join('  ')}`.trimEnd(),
    ),
    ...steps.flatMap((step) =>
      step.kind === 'skipped' ? `skipped: ${step.name}, because ${step.because}` : [],
    ),
    formatTotalTime(outcome),
    ...referenceLines({ outcome, report }, environment.substitutions, log),
    ...endLines(verdict),
  ];
}

function formatTotalTime({ ms }: Pick<JudgedOutcome, 'ms'>): string {
  return `total time: ${spanText(Math.round(ms / 1000) * 1000)}`;
}

function referenceLines(
  { outcome, report }: Omit<DrilledResult, 'kind'> | Omit<JudgedResult, 'kind'>,
  substitutions: readonly string[] | undefined,
  log: string | undefined,
): readonly string[] {
  return [
    ...(substitutions ?? []).map((sentence) => `substituted: ${sentence}`),
    `repeat: ${report.environment.command}`,
    `report: ${outcome.report.html}`,
    ...(log === undefined ? [] : [`log:    ${log}`]),
  ];
}

function finalizationLine({ finalized }: JudgedOutcome): readonly string[] {
  return finalized === undefined ? [] : [`finalized to ${finalized.target} in ${secondsText(finalized.ms)}`];
}

function recordLines({ record }: JudgedOutcome): readonly string[] {
  if (record === undefined) return [];
  if (record === null) return ['record: none; only a passed rehearsal that completes the upgrade writes one'];
  const warning =
    'apply will not accept this record, because the members did not run the named service versions';
  return [`record: ${record.path}`, ...(record.counts ? [] : [warning])];
}

function quorumLine({ quorum, timeline }: RunReport): readonly string[] {
  if (quorum === null) return [];
  const { members, leaderChanges, termIncrements } = quorum;
  const { takenDown, late } = splitAbsences(quorum, timeline);
  const count = (many: number, noun: string): string => `${many} ${noun}${many === 1 ? '' : 's'}`;
  const terms = hasTerms(quorum) ? `, ${count(termIncrements, 'new term')}` : '';
  const elections = `${count(leaderChanges, 'leader change')}${terms}`;
  const down = `Moult took down at most ${takenDown} of ${members}`;
  const others = late.length === 0 ? '' : `; otherwise late or unavailable: ${late.join(', ')}`;
  return [
    quorum.leaderless === true
      ? `availability: ${down} nodes at once${others}`
      : `quorum: ${down} voters at once${others}; ${elections}`,
  ];
}

function phaseLines({ phases, peakBytes, leastAvailableBytes: least }: JudgedOutcome): readonly string[] {
  const available = least === null ? '' : `, at least ${mebibytes(least)} available on this host`;
  return [
    ...phases.map(({ name, ms }) => `${secondsText(ms).padStart(9)}  ${name}`),
    `memory: at most ${mebibytes(peakBytes)} in this process${available}`,
  ];
}

function mebibytes(bytes: number): string {
  return `${Math.round(bytes / 2 ** 20)} MiB`;
}
