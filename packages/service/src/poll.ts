import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, secondsText } from '@moult/rolling-upgrade/internal';

/** The result of one attempt: the awaited value, or a phrase that says why it is not there yet. */
export type PollResult<T> =
  | { readonly kind: 'done'; readonly value: T }
  | { readonly kind: 'not-yet'; readonly because: string };

/** How to wait. Durations in milliseconds. */
export interface PollOptions {
  /** The thing being waited for, as a phrase for the timeout message. */
  readonly what: string;
  readonly everyMs: number;
  readonly deadlineMs: number;
  /** The overall time limit. If set, `deadlineMs` restarts whenever the reason for waiting changes. */
  readonly wholeMs?: number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the reason after every unsuccessful attempt. */
  readonly tell?: ((seen: string) => void) | undefined;
  /** Whether an error ends the polling immediately. Default: none does. */
  readonly isFatal?: (error: unknown) => boolean;
  /** Returns a random number (0 ≤ n < 1) for the jitter. Default: Math.random. */
  readonly random?: () => number;
  /** Returns the current time (ms). It must be monotonic, so that system sleep or a clock change does not shorten or extend a wait. */
  readonly now?: () => number;
  /** Waits `ms`, on the same clock as `now`. Default: a timer that `signal` aborts. */
  readonly sleep?: (ms: number) => Promise<void>;
}

/** A wait timed out. The message says what was awaited and what was last seen. */
export class DeadlinePassed extends Error {
  override readonly name = 'DeadlinePassed';
  readonly what: string;
  readonly waitedMs: number;
  readonly lastSeen: string;
  constructor(seen: { what: string; waitedMs: number; lastSeen: string }, options?: ErrorOptions) {
    super(`Waited ${secondsText(seen.waitedMs)} for ${seen.what}; last seen: ${seen.lastSeen}.`, options);
    this.what = seen.what;
    this.waitedMs = seen.waitedMs;
    this.lastSeen = seen.lastSeen;
  }
}

/**
 * Calls `look` until it is done, the deadline passes, the signal aborts or an error is fatal. Other errors count as "not yet", so that a transient API
 * error does not end the wait. Each pause is jittered between half of `everyMs` and all of it.
 */
export async function poll<T>(
  observe: (signal: AbortSignal) => Promise<PollResult<T>>,
  polling: PollOptions,
): Promise<T> {
  const { what, everyMs, isFatal = () => false, random = Math.random } = polling;
  const now = polling.now ?? (() => performance.now());
  const startedAt = now();
  const deadline = new Deadline(polling, startedAt);
  for (;;) {
    polling.signal?.throwIfAborted();
    const left = deadline.at - now();
    // An attempt that hangs must not outlast the deadline.
    const limit = AbortSignal.timeout(Math.max(1, Math.ceil(left)));
    const signal = polling.signal === undefined ? limit : AbortSignal.any([polling.signal, limit]);
    const seen = await observe(signal).catch((error: unknown): Failed => {
      polling.signal?.throwIfAborted();
      if (isFatal(error)) throw error;
      return { kind: 'failed', error };
    });
    if (seen.kind === 'done') return seen.value;
    const lastSeen = wordsOf(seen);
    polling.tell?.(lastSeen);
    deadline.hear(lastSeen, now());
    const pauseMs = everyMs * (0.5 + random() / 2);
    if (now() + pauseMs >= deadline.at) {
      const cause = seen.kind === 'failed' ? { cause: seen.error } : {};
      throw new DeadlinePassed({ what, waitedMs: now() - startedAt, lastSeen }, cause);
    }
    await pause(pauseMs, polling);
  }
}

async function pause(
  ms: number,
  { sleep: given, signal }: Pick<PollOptions, 'signal' | 'sleep'>,
): Promise<void> {
  if (given !== undefined) return given(ms);
  // Throw the signal's reason instead of a generic AbortError.
  return sleep(ms, undefined, { signal }).catch(() => signal?.throwIfAborted());
}

interface Failed {
  readonly kind: 'failed';
  readonly error: unknown;
}

function wordsOf(seen: Failed | { readonly kind: 'not-yet'; readonly because: string }): string {
  if (seen.kind === 'not-yet') return seen.because;
  return errorMessage(seen.error);
}

/** The end of a wait: `deadlineMs` after its start or, with `wholeMs`, after the reason last changed. */
class Deadline {
  at: number;
  readonly #deadlines: Pick<PollOptions, 'deadlineMs' | 'wholeMs'>;
  readonly #startedAt: number;
  #last: string | undefined;

  constructor(polling: Pick<PollOptions, 'deadlineMs' | 'wholeMs'>, startedAt: number) {
    this.#deadlines = polling;
    this.#startedAt = startedAt;
    this.at = startedAt + polling.deadlineMs;
  }

  hear(seen: string, now: number): void {
    const { deadlineMs, wholeMs } = this.#deadlines;
    if (wholeMs === undefined || seen === this.#last) return;
    this.#last = seen;
    this.at = Math.min(now + deadlineMs, this.#startedAt + wholeMs);
  }
}
