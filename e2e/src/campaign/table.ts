import { secondsText } from '@moult/rolling-upgrade/internal';
import type { CampaignRun } from './outcome.js';

const begin = '<!-- campaign:begin -->';
const end = '<!-- campaign:end -->';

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
  'commit',
];

/** The settings shared by a series of repeated rehearsals, which are summarized in one row of the results table. */
export interface CampaignRow {
  readonly service: string;
  readonly scenario: string;
  readonly profile: string;
  /** Seed of the first run. Each further run adds 1. */
  readonly seed: number;
  readonly commit: string;
}

/**
 * Adds or replaces the row that summarizes these runs in a document's campaign table. Throws an Error if the document has no such table.
 * Pure.
 */
export function withCampaignRow(document: string, story: CampaignRow, runs: readonly CampaignRun[]): string {
  const [from, to] = [document.indexOf(begin), document.indexOf(end)];
  if (from < 0 || to < from) throw new Error(`the document lacks the markers ${begin} and ${end}`);
  const name = (row: readonly string[]): string => row.slice(0, 3).join(' ');
  const row = rowOf(story, runs);
  const others = rowsOf(document.slice(from, to)).filter((one) => name(one) !== name(row));
  const rows = [...others, row].toSorted((a, b) => (name(a) < name(b) ? -1 : 1));
  return `${document.slice(0, from)}${begin}\n\n${tableOf(rows)}\n\n${document.slice(to)}`;
}

/** The body cells of a Markdown table. */
function rowsOf(table: string): readonly (readonly string[])[] {
  const lines = table.split('\n').filter((line) => line.startsWith('|'));
  return lines.slice(2).map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  );
}

function tableOf(rows: readonly (readonly string[])[]): string {
  const widths = head.map((word, at) => Math.max(word.length, ...rows.map((row) => row[at]?.length ?? 0)));
  const line = (row: readonly string[]): string =>
    `| ${row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join(' | ')} |`;
  return [line(head), line(widths.map((width) => '-'.repeat(width))), ...rows.map(line)].join('\n');
}

/** Summarizes runs: the maximum write pause and memory, and the median durations. */
function rowOf(story: CampaignRow, runs: readonly CampaignRun[]): readonly string[] {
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
    story.commit,
  ];
}

function seconds(ms: number | undefined): string {
  return ms === undefined ? '-' : secondsText(ms);
}
