import { findResolution } from '../model/observed.js';
import type { RunReport } from '../model/report.js';
import { answered, type TrafficCounts, type TrafficGap, type ObservedTraffic } from '../model/traffic.js';
import { html, type Markup } from '../markup.js';
import type { Section } from './section.js';
import { table } from './table.js';
import { duration, grouped, percent, sinceStart } from '../words.js';

/** The section with the clients' operation counts, latencies and write pauses. */
export function trafficSection(report: RunReport): Section {
  const { traffic } = report;
  return {
    id: 'traffic',
    title: 'Traffic',
    content:
      traffic === null
        ? testWrites(report)
        : [
            schedule(traffic),
            counts(traffic),
            outcomes(traffic),
            latencies(traffic),
            gaps(report, traffic.gaps),
          ],
  };
}

function testWrites({ observed }: RunReport): Markup {
  const rows = (observed?.testWrites ?? []).map(({ acknowledged, failed, longestGapMs, ownDelayMs }, at) => [
    String(at + 1),
    grouped(acknowledged),
    grouped(failed),
    duration(longestGapMs),
    duration(ownDelayMs),
  ]);
  if (rows.length === 0) return html`<p>No client traffic was measured during this run.</p>`;
  const head = ['Command', 'Accepted', 'Failed', 'Longest gap', 'Operator’s delay in it'];
  const resolutionMs = findResolution(observed);
  const resolution = html`<p>
    Each write started a program on a node. Gaps omit its usual duration and the rest between writes, so their
    resolution is ${duration(resolutionMs)}. Around each stop there is no rest, so it is about one write’s
    duration there. An unusually slow start of the program counts as a gap.
  </p>`;
  return html`<p>
      Moult sent test writes from the operator’s machine, so clients may have seen shorter pauses. Commands
      that were killed or ran on another machine are not listed.
    </p>
    ${resolutionMs > 0 ? resolution : null}
    ${table({ caption: 'Test writes', head, rows, figures: [1, 2, 3, 4] })}`;
}

function schedule({ due, everyMs, minimumPerSecond, maxGapMs, perSecond, groups }: ObservedTraffic): Markup {
  // Only a workload of scripts has no groups of clients.
  const pace =
    groups.length === 0 ? ' on average, at the pace of workload.write' : ', without waiting for earlier ones';
  return html`<p>
    A write was scheduled every ${duration(everyMs)}${pace}: ${grouped(due)} in all. ${perSecond.toFixed(1)}
    per second were acknowledged. A verdict requires at least ${minimumPerSecond} writes sent per second over
    any ${duration(Math.max(1000, maxGapMs))}.
  </p>`;
}

function counts({ writes, reads, groups }: ObservedTraffic): Markup {
  const cells = (of: TrafficCounts): readonly string[] =>
    [of.sent, of.acknowledged, answered(of) - of.acknowledged, of.failed, of.unknown].map(grouped);
  return table({
    caption: 'Operations by outcome',
    head: ['Traffic', 'Sent', 'Acknowledged', 'Refused', 'Failed', 'Unknown', 'Longest pause'],
    rows: [
      ['All writes', ...cells(writes), '–'],
      ...groups.map((group) => [`Writes to ${group.name}`, ...cells(group), duration(group.longestGapMs)]),
      ['Consistent reads', ...cells(reads), '–'],
    ],
    figures: [1, 2, 3, 4, 5, 6],
  });
}

function outcomes({ writes }: ObservedTraffic): Markup | null {
  if (writes.sent === 0) return null;
  return html`<p>
    ${grouped(answered(writes))} of ${grouped(writes.sent)} writes
    (${percent(answered(writes) / writes.sent)}) were acknowledged or refused. A refused write is a
    compare-and-set whose comparison did not match, which is a correct answer. A failed write had no effect,
    and an unknown one got no definite answer. Neither is a lost write: the client was never told that it
    succeeded.
  </p>`;
}

function latencies({ latency }: ObservedTraffic): Markup {
  if (latency === null) return html`<p>No write was acknowledged, so none has a latency.</p>`;
  const { p50, p90, p99, p999, max } = latency;
  return table({
    caption: 'Latency of acknowledged writes, from their scheduled time',
    head: ['', 'Median', '90 %', '99 %', '99.9 %', 'Longest'],
    rows: [['Writes', ...[p50, p90, p99, p999, max].map(duration)]],
    figures: [1, 2, 3, 4, 5],
  });
}

/** The page lists only this many of the longest write pauses. The JSON has more. */
const mostGaps = 10;

function gaps(report: RunReport, all: readonly TrafficGap[]): Markup {
  return table({
    caption: 'Longest times without an acknowledged write',
    head: ['Start', 'Duration', 'Steps in progress'],
    rows: all.slice(0, mostGaps).map(({ from, ms, during }) => [
      sinceStart(report, from),
      duration(ms),
      during
        .slice(0, 3)
        .map((one) => `${one.name} (${duration(one.ms)} of it)`)
        .join(', ') || 'none',
    ]),
    figures: [1],
  });
}
