import type { Answer } from '@moult/service';
import type { TrafficClock } from './clock.js';

/** Grace period after the deadline, in which an operation can report that it was never sent (ms). */
export const graceMs = 50;

/**
 * Runs an operation with a hard deadline. Its signal is aborted at the deadline; if it still does not settle, the outcome is unknown. A
 * late response is ignored.
 */
export function runWithDeadline<Result>(
  clock: TrafficClock,
  deadlineMs: number,
  ask: (signal: AbortSignal) => Promise<Answer<Result>>,
): Promise<Answer<Result>> {
  const limit = new AbortController();
  return new Promise((resolve) => {
    let forget = clock.after(deadlineMs, () => {
      limit.abort(new Error(`no answer within ${String(deadlineMs)} ms`));
      forget = clock.after(graceMs, () => {
        resolve({ kind: 'unknown', because: `no answer within ${String(deadlineMs)} ms` });
      });
    });
    const settle = (answer: Answer<Result>): void => {
      forget();
      resolve(answer);
    };
    callAsync(ask, limit.signal).then(settle, (error: unknown) => {
      settle({ kind: 'unknown', because: String(error) });
    });
  });
}

/** Converts a synchronous throw into a rejection. */
async function callAsync<Result>(
  ask: (signal: AbortSignal) => Promise<Answer<Result>>,
  signal: AbortSignal,
): Promise<Answer<Result>> {
  return ask(signal);
}
