import { secondsText } from '@moult/rolling-upgrade/internal';
import type { CampaignRun } from './outcome.js';

const head = [
  'service',
  'scenario',
  'profile',
  'result',
  'longest gap',
  'upgrade',
  'whole',
  'peak memory',
  'seeds',
];

/** A series of repeated rehearsals, which is summarized in one row of the results table. */
export interface CampaignRow {
  readonly service: string;
  readonly scenario: string;
  readonly profile: string;
  /** Seed of the first run. Each further run adds 1. */
  readonly seed: number;
  readonly runs: readonly CampaignRun[];
}

/** Formats the results as a Markdown table. Pure. */
export function formatCampaign(results: readonly CampaignRow[]): string {
  const rows = results.map(rowOf);
  const widths = head.map((word, at) => Math.max(word.length, ...rows.map((row) => row[at]?.length ?? 0)));
  const line = (row: readonly string[]): string =>
    `| ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' | ')} |`;
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...rows.map(line)].join('\n');
}

/** Summarizes runs: the maximum write pause and memory, and the median durations. */
function rowOf({ runs, ...story }: CampaignRow): readonly string[] {
  const figures = (key: 'wholeMs' | 'upgradeMs' | 'gapMs' | 'peakBytes'): number[] =>
    runs.flatMap((run) => run[key] ?? []).toSorted((a, b) => a - b);
  const middle = (some: readonly number[]): number | undefined => some[Math.floor((some.length - 1) / 2)];
  const passed = runs.filter(({ verdict }) => verdict === 'passed').length;
  const peak = figures('peakBytes').at(-1);
  const last = story.seed + runs.length - 1;
  return [
    story.service,
    story.scenario,
    story.profile,
    `${String(passed)} of ${String(runs.length)} passed`,
    seconds(figures('gapMs').at(-1)),
    seconds(middle(figures('upgradeMs'))),
    seconds(middle(figures('wholeMs'))),
    peak === undefined ? '-' : `${String(Math.round(peak / 2 ** 20))} MiB`,
    last === story.seed ? String(last) : `${String(story.seed)} to ${String(last)}`,
  ];
}

function seconds(ms: number | undefined): string {
  return ms === undefined ? '-' : secondsText(ms);
}
