import { type Interval, longestGaps, silences } from '@moult/history-checker/internal';
import type { TrafficRecord } from '@moult/operator/internal/traffic';
import type { Check, ObservedTraffic } from '@moult/report/internal';
import { seconds } from '../host/waits.js';
import { judgeOverBudget, type SpeedRules, type Timed } from './speed.js';

/** The clients' traffic, and the time spans of the upgrade steps that ran meanwhile. */
export interface OutageParts {
  readonly record: TrafficRecord;
  readonly traffic: ObservedTraffic | null;
  readonly intervals: readonly Interval[];
}

/**
 * Checks the longest time without an acknowledged write. Empty if there was too little traffic to measure it; the report then withholds a
 * pass. Pure.
 */
export function outageCheck(
  { record, traffic, intervals }: OutageParts,
  rules: SpeedRules,
): readonly Check[] {
  if (traffic === null) return [];
  const { verdict, maxGapMs, writes } = traffic;
  const isMeasured = verdict.kind === 'within' || verdict.kind === 'exceeded';
  if (!isMeasured || writes.acknowledged === 0) return [];
  const name = `at most ${seconds(maxGapMs)} passed without an acknowledged write`;
  const script = record.scriptStatus === undefined ? '' : `; ${record.scriptStatus}`;
  const gaps = longestGaps(silences(record.operations, record.schedule), Infinity, intervals);
  const [first, ...rest] = gaps
    .filter(({ ms }) => ms > maxGapMs)
    .map(({ from, to, ms, during: [during] }): Timed => {
      const meanwhile = during === undefined ? 'while no known step was running' : `during ${during.name}`;
      return {
        from,
        to,
        says: `no write was acknowledged for ${seconds(ms)} (${seconds(maxGapMs)} allowed), ${meanwhile}${script}`,
      };
    });
  if (first === undefined) return [{ name, held: 'yes', evidence: `${seconds(gaps[0]?.ms ?? 0)} at most` }];
  return [judgeOverBudget([first, ...rest], maxGapMs, { name, what: 'the outage', rules })];
}
