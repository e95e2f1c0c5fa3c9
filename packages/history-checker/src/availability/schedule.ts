/** The open-loop schedule of the writers: one write is due every `everyMs`, regardless of the outcome of earlier writes. */
export interface Schedule {
  /** Start of the window, in milliseconds of the history's clock; the first write is due here. */
  readonly from: number;
  /** End of the window; no write is due here or later. */
  readonly to: number;
  /** Milliseconds between two writes, across all clients. */
  readonly everyMs: number;
  /** The minimum number of writes sent per second that is needed for a verdict. */
  readonly minimumPerSecond: number;
}

/** A named activity during the test, such as an upgrade step. */
export interface Interval {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

/** Returns the number of writes in the schedule. */
export function dueWrites({ from, to, everyMs }: Schedule): number {
  return Math.max(0, Math.ceil((to - from) / everyMs));
}
