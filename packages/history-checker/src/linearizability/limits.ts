/**
 * Resource limits of the search. Deciding linearizability is NP-complete (Gibbons and Korach, 1997), so some histories cannot be decided in
 * reasonable time. Their verdict is `undecided`, never `ok`.
 */
export interface Limits {
  /** The maximum number of search states cached per key; each takes about 100 bytes. */
  readonly configurations: number;
  /**
   * The maximum number of search steps per key. It bounds the time for histories with many operations of unknown outcome, whose states are
   * expensive.
   */
  readonly steps: number;
  /** Polled periodically; `true` stops the search. Callers use it for a deadline, because the search has no clock. */
  readonly expired?: () => boolean;
}

/** The default search limits. Two million cached states take about 200 MB; a history with unique values needs about one per operation. */
export const defaultLimits: Limits = { configurations: 2_000_000, steps: 200_000_000 };

/** Which limit was reached. */
export type Exhausted = 'configurations' | 'steps' | 'deadline';

/** Reading the clock costs more than a step, so the deadline is checked only after this many steps (about a millisecond). */
const stepsBetweenDeadlineChecks = 8192;

/** Tracks the resources that one search uses. */
export class Budget {
  readonly #limits: Limits;
  #steps = 0;
  #configurations = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** Counts one step and returns the limit that was exceeded, if any. */
  step(): Exhausted | undefined {
    this.#steps += 1;
    if (this.#steps > this.#limits.steps) return 'steps';
    if (this.#configurations > this.#limits.configurations) return 'configurations';
    const observation = this.#steps % stepsBetweenDeadlineChecks === 1;
    return observation && this.#limits.expired?.() === true ? 'deadline' : undefined;
  }

  /** Counts one cached search state. The next step reports an exceeded limit. */
  configuration(): void {
    this.#configurations += 1;
  }
}
