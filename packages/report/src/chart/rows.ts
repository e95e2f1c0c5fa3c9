import type { Stretch } from '../model/instants.js';

/** A time span with its row among overlapping spans. */
export interface Placed<T extends Stretch> {
  readonly span: T;
  /** The row index, from 0 at the top. */
  readonly row: number;
  /** The number of rows in its group of overlapping spans. */
  readonly rows: number;
}

/**
 * Assigns overlapping spans to separate rows, so that none hides another. The spans must be sorted by start. One that starts when another
 * ends does not overlap it.
 */
export function inRows<T extends Stretch>(spans: readonly T[]): readonly Placed<T>[] {
  return groups(spans).flatMap((group) => {
    const ends: number[] = [];
    const placed = group.map((span) => {
      const free = ends.findIndex((end) => end <= span.from);
      const row = free === -1 ? ends.length : free;
      ends[row] = span.to;
      return { span, row };
    });
    return placed.map((one) => ({ ...one, rows: ends.length }));
  });
}

/** Splits the spans into groups that do not overlap each other. */
function groups<T extends Stretch>(spans: readonly T[]): readonly (readonly T[])[] {
  const found: T[][] = [];
  let until = -Infinity;
  for (const span of spans) {
    const group = found.at(-1);
    if (group !== undefined && span.from < until) group.push(span);
    else found.push([span]);
    until = Math.max(until, span.to);
  }
  return found;
}
