import type { Schedule } from './schedule.js';

/** The number of writes sent and acknowledged in one second of the window. The last second may be shorter. */
export interface Second {
  readonly from: number;
  readonly to: number;
  readonly sent: number;
  readonly acknowledged: number;
}

const secondMs = 1000;
/** The longest accepted measurement window: one day. A longer one is probably in the wrong unit, and would allocate one row per second. */
export const longestWindowMs: number = 86_400 * secondMs;

/** Counts the writes sent and acknowledged in each second of the window. */
export function perSecond(
  { from, to }: Schedule,
  sentAt: readonly number[],
  acknowledgedAt: readonly number[],
): Second[] {
  const count = Math.ceil((to - from) / secondMs);
  const sent = histogram(sentAt, from, count);
  const acknowledged = histogram(acknowledgedAt, from, count);
  return sent.map((sentThen, index) => ({
    from: from + index * secondMs,
    to: Math.min(to, from + (index + 1) * secondMs),
    sent: sentThen,
    acknowledged: acknowledged[index] ?? 0,
  }));
}

function histogram(instants: readonly number[], from: number, count: number): number[] {
  const counts = new Array<number>(count).fill(0);
  for (const at of instants) {
    const index = Math.floor((at - from) / secondMs);
    const before = counts[index];
    if (before !== undefined) counts[index] = before + 1;
  }
  return counts;
}

/** A part of the window, with the number of writes sent in it. */
export interface Thin {
  readonly from: number;
  readonly to: number;
  readonly sent: number;
}

/**
 * Finds the first period in which the clients sent too few writes for a verdict. Each period is as long as the allowed downtime, in whole
 * seconds: a shorter client pause only lengthens the measured downtime, but a longer one could hide an outage. The minimum is prorated for
 * a short last period.
 */
export function findLowTraffic(
  seconds: readonly Second[],
  minimumPerSecond: number,
  maxGapMs: number,
): Thin | undefined {
  const wide = Math.min(seconds.length, Math.max(1, Math.floor(maxGapMs / secondMs)));
  return seconds
    .slice(0, seconds.length - wide + 1)
    .map((_, index) => together(seconds.slice(index, index + wide)))
    .find(({ from, to, sent }) => sent < Math.floor((minimumPerSecond * (to - from)) / secondMs));
}

function together(seconds: readonly Second[]): Thin {
  return {
    from: Math.min(...seconds.map(({ from }) => from)),
    to: Math.max(...seconds.map(({ to }) => to)),
    sent: seconds.reduce((all, { sent }) => all + sent, 0),
  };
}
