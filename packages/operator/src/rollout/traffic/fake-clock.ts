import type { TrafficClock } from './clock.js';

interface Due {
  readonly at: number;
  readonly run: () => void;
}

/** A clock that advances only on request. */
export class FakeClock implements TrafficClock {
  #now: number;
  #due: Due[] = [];

  constructor(now = 1_000_000) {
    this.#now = now;
  }

  now(): number {
    return this.#now;
  }

  after(ms: number, run: () => void): () => void {
    const due = { at: this.#now + ms, run };
    this.#due.push(due);
    return () => {
      this.#due = this.#due.filter((one) => one !== due);
    };
  }

  /** The number of pending timers, for detecting leaks. */
  get timers(): number {
    return this.#due.length;
  }

  /** Advances the clock, running due timers and their continuations in order. */
  async pass(ms: number): Promise<void> {
    const end = this.#now + ms;
    for (;;) {
      await flushPromises();
      const next = this.#due.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at)[0];
      if (next === undefined) break;
      this.#due = this.#due.filter((one) => one !== next);
      this.#now = Math.max(this.#now, next.at);
      next.run();
    }
    this.#now = end;
    await flushPromises();
  }

  /** Simulates a stall: the clock jumps, and timers run only afterwards. */
  async sleepThrough(ms: number): Promise<void> {
    this.#now += ms;
    await this.pass(0);
  }
}

/** Resolves after all pending promise continuations have run. */
function flushPromises(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
