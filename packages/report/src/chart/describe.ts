import { splitAbsences } from '../absences.js';
import { hasTerms } from '../model/quorum.js';
import type { RunReport } from '../model/report.js';
import type { Lane } from '../model/timeline.js';
import { duration, plural, sinceStart } from '../words.js';

/** The chart's text alternative, for screen readers. */
export function describeTimeline(report: RunReport): string {
  const { timeline, traffic, window } = report;
  return [
    `${duration(window.to - window.from)} from left to right.`,
    ...timeline.lanes.flatMap((lane) => describeLane(report, lane)),
    ...describeQuorum(report),
    ...(traffic === null ? [] : [describeLongestGap(report, traffic.gaps[0])]),
    ...(timeline.marks.length === 0 ? [] : [`${plural(timeline.marks.length, 'mark')}, listed below.`]),
    'The tables below show the same data.',
  ].join(' ');
}

function describeQuorum({ quorum, timeline }: RunReport): readonly string[] {
  if (quorum === null) return [];
  const { takenDown, late } = splitAbsences(quorum, timeline);
  const down = `Moult took down at most ${takenDown} of ${quorum.members}`;
  const terms = hasTerms(quorum) ? `, ${plural(quorum.termIncrements, 'new term')}` : '';
  const elections = `${plural(quorum.leaderChanges, 'change')} of leader${terms}.`;
  return [
    quorum.leaderless === true ? `${down} nodes at once.` : `${elections} ${down} voters at once.`,
    ...(late.length === 0 ? [] : [`Otherwise late or unavailable: ${late.join(', ')}.`]),
  ];
}

function describeLane(report: RunReport, { node, spans }: Lane): readonly string[] {
  if (node === null) return [];
  const first = spans[0];
  if (first === undefined) return [`${node} was not replaced.`];
  const end = Math.max(...spans.map(({ to }) => to));
  const stopped = spans.find(({ state }) => state === 'halted' || state === 'open');
  const how = stopped === undefined ? '' : `, ${stopped.state} at ${stopped.step}`;
  return [`${node}: ${sinceStart(report, first.from)} to ${sinceStart(report, end)}${how}.`];
}

function describeLongestGap(
  report: RunReport,
  gap: { readonly from: number; readonly ms: number } | undefined,
): string {
  if (gap === undefined) return '';
  return `The longest time without an acknowledged write was ${duration(gap.ms)}, from ${sinceStart(report, gap.from)}.`;
}
