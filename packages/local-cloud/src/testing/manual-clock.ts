import type { Clock } from '../model/clock.js';

/** A clock that stands still until a test moves it. */
export interface ManualClock extends Clock {
  /** Advances the clock by `ms` milliseconds, and resolves once all due timers have run. */
  advance(ms: number): Promise<void>;
}

interface Waiter {
  readonly at: number;
  readonly wake: () => void;
}

/** Creates a manual clock that starts at the given time, in milliseconds since the epoch. */
export function manualClock(start = Date.parse('2026-01-01T00:00:00Z')): ManualClock {
  let now = start;
  let waiting: Waiter[] = [];
  return {
    now: () => now,
    delay: (ms, signal) =>
      ms <= 0 || signal?.aborted === true
        ? Promise.resolve()
        : new Promise((wake) => {
            const onAbort = () => wake();
            signal?.addEventListener('abort', onAbort);
            const done = () => {
              signal?.removeEventListener('abort', onAbort);
              wake();
            };
            waiting.push({ at: now + ms, wake: done });
          }),
    advance: async (ms) => {
      const end = now + ms;
      await settled();
      for (;;) {
        const [next] = waiting.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
        if (next === undefined) break;
        waiting = waiting.filter((one) => one !== next);
        now = next.at;
        next.wake();
        await settled();
      }
      now = end;
    },
  };
}

/** Waits until all pending promise callbacks have run. */
export async function settled(): Promise<void> {
  // A promise chain settles within one event loop turn, but jobs queued behind other jobs may need more turns.
  for (let turn = 0; turn < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
