import type { Clock } from '../model/clock.js';

/** An operation blocked by a fault. `released` resolves when it may continue. */
export interface Hold {
  readonly released: Promise<void>;
}

interface Held {
  readonly what: string;
  readonly release: () => void;
}

/** The operations that one fault blocks until they are released, time out or the cloud stops. */
export class Holds {
  /** The blocked operations. Each is a separate object, because two operations on one resource can be blocked and released independently. */
  readonly #held = new Set<Held>();
  readonly #clock: Clock;
  readonly #signal: AbortSignal;

  /** The signal is aborted when the cloud goes down. */
  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock;
    this.#signal = signal;
  }

  keep(what: string, seconds: number | undefined): Hold {
    if (this.#signal.aborted) return letGo;
    const released = new Promise<void>((resolve) => {
      const held: Held = {
        what,
        release: () => {
          this.#held.delete(held);
          resolve();
        },
      };
      this.#held.add(held);
      if (seconds !== undefined)
        void this.#clock.delay(seconds * 1000, this.#signal).then(() => held.release());
    });
    return { released };
  }

  releaseAll(): void {
    for (const { release } of this.#held) release();
  }

  list(): readonly string[] {
    return [...this.#held].map(({ what }) => what);
  }
}

/** A handle for an operation that is not blocked: its `released` promise is already resolved. */
export const letGo: Hold = { released: Promise.resolve() };
