import { type Call, isOpen } from './call.js';
import type { Decide } from './decide-calls.js';

/** The history up to the first response that makes it non-linearizable. */
export interface Prefix {
  /** The calls that had begun by that response; those still in flight are open. */
  readonly calls: readonly Call[];
  /** The call whose response made the history non-linearizable. */
  readonly culprit: Call;
}

/**
 * Finds the shortest non-linearizable prefix by binary search, which works because every prefix of a linearizable history is linearizable.
 * An undecided prefix counts as valid, so the result may be longer than necessary but is always a violation.
 */
export function smallestPrefix(calls: readonly Call[], decide: Decide): Prefix {
  const ends = calls.filter((call) => !isOpen(call)).sort((a, b) => a.end - b.end);
  let bad = ends.length - 1;
  let low = 0;
  while (low < bad) {
    const middle = Math.floor((low + bad) / 2);
    if (decide(cut(calls, ends, middle)) === 'none') bad = middle;
    else low = middle + 1;
  }
  const culprit = ends[bad];
  if (culprit === undefined) throw new Error('a history without answers is always linearizable');
  return { calls: cut(calls, ends, bad), culprit };
}

/** Truncates the history at one response. Writes in flight at that time become open, and reads in flight are dropped. */
function cut(calls: readonly Call[], ends: readonly Call[], last: number): Call[] {
  const moment = ends[last]?.end ?? Infinity;
  const ended = new Set(ends.slice(0, last + 1));
  return calls.flatMap((call) => {
    if (call.start > moment) return [];
    if (ended.has(call)) return [call];
    return call.effect.kind === 'set' || call.effect.kind === 'swap' ? [{ ...call, end: Infinity }] : [];
  });
}
