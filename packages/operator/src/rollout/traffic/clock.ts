/** The traffic's monotonic clock, in fractional milliseconds since the epoch. */
export interface TrafficClock {
  now(): number;
  /** Schedules a function, and returns a function that cancels it. */
  after(ms: number, run: () => void): () => void;
}

/**
 * This process's monotonic clock, anchored once to the wall clock. Its timestamps are comparable with the journal's, and clock adjustments
 * do not distort intervals.
 */
export const processClock: TrafficClock = {
  now: () => performance.timeOrigin + performance.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => {
      clearTimeout(timer);
    };
  },
};

/** Resolves after this time (ms) on a clock. */
export function sleepOn(clock: TrafficClock, ms: number): Promise<void> {
  return new Promise((resolve) => void clock.after(ms, resolve));
}
