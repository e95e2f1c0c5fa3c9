import { measureAvailability } from '@moult/history-checker';
import {
  type Availability,
  type Interval,
  isAcknowledgedWrite,
  longestGaps,
  type Operation,
  silences,
} from '@moult/history-checker/internal';
import type { TrafficCounts, TrafficGroup, ObservedTraffic, TrafficVerdict } from '@moult/report/internal';
import { latenciesOf } from './percentiles.js';
import { seriesOf } from './series.js';
import type { GroupName } from './slots.js';
import type { TrafficRecord } from './traffic.js';

/** The report lists only this many of the longest write pauses. */
const mostGaps = 20;

/** The criteria for evaluating a traffic record. */
export interface JudgedBy {
  /** The longest time without an acknowledged write that is allowed, milliseconds. */
  readonly maxGapMs: number;
  /** The steps of the run, to which write pauses are attributed. */
  readonly intervals: readonly Interval[];
}

/** Summarizes the clients' operations for the report. Availability is evaluated by `measureAvailability`. Pure. */
export function summariseTraffic(record: TrafficRecord, by: JudgedBy): ObservedTraffic {
  const { schedule, operations } = record;
  const measured = measureAvailability(operations, { schedule, ...by });
  const inWindow = operations.filter(({ start }) => start >= schedule.from && start < schedule.to);
  const writes = inWindow.filter(({ kind }) => kind !== 'read');
  const acknowledged = operations.filter(isAcknowledgedWrite);
  const seconds = (schedule.to - schedule.from) / 1000;
  return {
    from: schedule.from,
    to: schedule.to,
    everyMs: schedule.everyMs,
    minimumPerSecond: schedule.minimumPerSecond,
    maxGapMs: by.maxGapMs,
    verdict: verdictOf(measured),
    due: measured.due,
    refused: measured.refused,
    successRatio: measured.successRatio,
    writes: countsOf(writes, isAcknowledgedWrite),
    reads: countsOf(
      inWindow.filter(({ kind }) => kind === 'read'),
      ({ outcome }) => outcome === 'ok',
    ),
    perSecond: seconds > 0 ? measured.acknowledged / seconds : 0,
    latency: latenciesOf(acknowledged.map(({ due, start, end }) => end - (due ?? start))),
    gaps: longestGaps(silences(operations, schedule), mostGaps, by.intervals),
    groups:
      record.scriptStatus === undefined
        ? groupNames.map(([group, name]) => groupOf(record, group, name))
        : [],
    series: seriesOf(operations, schedule),
  };
}

const groupNames: readonly (readonly [GroupName, string])[] = [
  ['in-place', 'in-service members'],
  ['all', 'every member'],
];

function groupOf(
  { operations, schedule, groups }: TrafficRecord,
  group: GroupName,
  name: string,
): TrafficGroup {
  const own = operations.filter(({ client, kind }) => kind !== 'read' && groups.get(client) === group);
  const [longest] = longestGaps(silences(own, schedule), 1, []);
  return { name, ...countsOf(own, isAcknowledgedWrite), longestGapMs: longest?.ms ?? 0 };
}

function countsOf(
  operations: readonly Operation[],
  isAcknowledged: (operation: Operation) => boolean,
): TrafficCounts {
  const having = (outcome: Operation['outcome']): number =>
    operations.filter((operation) => operation.outcome === outcome).length;
  return {
    sent: operations.length,
    acknowledged: operations.filter(isAcknowledged).length,
    failed: having('failed'),
    unknown: having('unknown'),
  };
}

function verdictOf({ verdict }: Availability): TrafficVerdict {
  if (verdict.kind !== 'too-little-traffic') return { kind: verdict.kind };
  const { from, to, sent } = verdict.stretch;
  return { kind: 'too-little-traffic', from, to, sent };
}
