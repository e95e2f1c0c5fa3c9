import { ApiError } from '../protocol/error.js';

/** An asynchronous operation that failed on the host after its API call had succeeded. */
export interface BackgroundFailure {
  readonly what: string;
  readonly error: Error;
}

/**
 * Runs the asynchronous part of EC2 calls, such as stops, attachments, address moves and image creation. Jobs with the same key (usually an
 * instance id) run in order, and others run concurrently.
 */
export class BackgroundWork {
  readonly #tails = new Map<string, Promise<void>>();
  readonly #failures: BackgroundFailure[] = [];
  readonly #abort = new AbortController();

  /** Aborted when the cloud stops, which ends pending delays. */
  get signal(): AbortSignal {
    return this.#abort.signal;
  }

  /** The failed jobs so far, oldest first. */
  get failures(): readonly BackgroundFailure[] {
    return this.#failures;
  }

  /** Queues work behind everything already queued under the same key. */
  queue(key: string, what: string, work: () => Promise<void>): void {
    const before = this.#tails.get(key) ?? Promise.resolve();
    const tail = before.then(async () => {
      if (this.#abort.signal.aborted) return;
      try {
        await work();
      } catch (cause) {
        this.#record(what, cause);
      }
    });
    this.#tails.set(key, tail);
    void tail.then(() => {
      if (this.#tails.get(key) === tail) this.#tails.delete(key);
    });
  }

  /** Waits for the jobs currently queued under a key. */
  async caughtUp(key: string): Promise<void> {
    await this.#tails.get(key);
  }

  /** Cancels pending delays, skips queued jobs and waits for the running ones. */
  async stop(): Promise<void> {
    this.#abort.abort();
    await this.idle();
  }

  /** Waits until nothing is queued or running. */
  async idle(): Promise<void> {
    while (this.#tails.size > 0) await Promise.all(this.#tails.values());
  }

  #record(what: string, cause: unknown): void {
    // Errors during shutdown are expected, because containers are removed while jobs run.
    if (this.#abort.signal.aborted) return;
    const error = cause instanceof Error ? cause : new ApiError('InternalError', String(cause), 500);
    this.#failures.push({ what, error });
  }
}
