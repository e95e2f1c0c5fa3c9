import { isAcknowledgedWrite, type Operation } from '../history/operation.js';
import type { Interval, Schedule } from './schedule.js';

/** The period between two acknowledged writes, or between one and an edge of the window, in milliseconds of the history's clock. */
export interface Silence {
  readonly from: number;
  readonly to: number;
}

/** A time without any acknowledged write. */
export interface Gap extends Silence {
  readonly ms: number;
  /** The named activities, such as upgrade steps, that overlap this gap in writes, longest overlap first. Empty if there were none. */
  readonly during: readonly Overlap[];
}

/** How long a named activity, such as an upgrade step, overlapped a gap in writes. */
interface Overlap {
  readonly name: string;
  readonly ms: number;
}

/**
 * Returns the periods between acknowledged writes in time order; there is always at least one. The window's edges come from the schedule,
 * so traffic that stopped or never got a response shows as a gap up to the edge.
 */
export function silences(operations: readonly Operation[], { from, to }: Schedule): readonly Silence[] {
  const answers = operations.filter(isAcknowledgedWrite).map(({ end }) => end);
  const edges = [from, ...answers.filter((at) => at > from && at < to).sort((a, b) => a - b), to];
  return edges.slice(1).map((end, index) => ({ from: edges[index] ?? from, to: end }));
}

/** Returns the longest gaps, longest first, each with the intervals that overlap it. Ties are in time order. */
export function longestGaps(
  found: readonly Silence[],
  most: number,
  intervals: readonly Interval[],
): readonly Gap[] {
  return [...found]
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .slice(0, most)
    .map((one) => ({ ...one, ms: one.to - one.from, during: overlaps(one, intervals) }));
}

function overlaps(gap: Silence, intervals: readonly Interval[]): Overlap[] {
  return intervals
    .map(({ name, from, to }) => ({ name, ms: Math.min(gap.to, to) - Math.max(gap.from, from) }))
    .filter(({ ms }) => ms > 0)
    .sort((a, b) => b.ms - a.ms);
}
