import type { Timeline } from './timeline.js';

/** Schedules runners, one at a time. Each turn takes simulated time. */
export interface Turns {
  take(ms: number): Promise<void>;
}

/** The scheduler for a single runner, which never waits for another. */
export class OnlyRunner implements Turns {
  readonly #time: Timeline;

  constructor(time: Timeline) {
    this.#time = time;
  }

  take(ms: number): Promise<void> {
    this.#time.pass(ms);
    return Promise.resolve();
  }
}

interface Waiting {
  readonly wake: number;
  readonly go: () => void;
}

/** The scheduler for several runners. Whenever all are waiting, a seeded random choice picks the next one. */
export class Interleaved {
  readonly #time: Timeline;
  readonly #random: () => number;
  readonly #waiting = new Map<string, Waiting>();
  #alive: number;

  constructor(time: Timeline, random: () => number, runners: number) {
    this.#time = time;
    this.#random = random;
    this.#alive = runners;
  }

  /** The scheduler for one of the runners. An infinite wait lasts until all others are done. */
  of(name: string): Turns {
    return {
      take: (ms) =>
        new Promise((go) => {
          this.#waiting.set(name, { wake: this.#time.now + ms, go });
          this.#pick();
        }),
    };
  }

  /** Reports that a runner has ended. */
  leave(): void {
    this.#alive -= 1;
    this.#pick();
  }

  #pick(): void {
    if (this.#alive === 0 || this.#waiting.size < this.#alive) return;
    const soonest = Math.min(...[...this.#waiting.values()].map((one) => one.wake));
    // Runners that are due within half a second of each other may go in any order.
    const due = [...this.#waiting].filter(([, one]) => one.wake === soonest || one.wake <= soonest + 500);
    const chosen = due[Math.floor(this.#random() * due.length)];
    if (chosen === undefined) return;
    this.#waiting.delete(chosen[0]);
    if (Number.isFinite(chosen[1].wake)) this.#time.passUntil(chosen[1].wake);
    chosen[1].go();
  }
}
