import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';

/** An injectable clock with milliseconds since the epoch and abortable delays. */
export interface Clock {
  now(): number;
  /** Resolves after `ms` milliseconds, or immediately when the signal is aborted. */
  delay(ms: number, signal?: AbortSignal): Promise<void>;
}

/** The real clock. */
export const systemClock: Clock = {
  now: () => Date.now(),
  async delay(ms, signal) {
    if (ms <= 0 || signal?.aborted === true) return;
    // All delays share the cloud's shutdown signal, so many listeners on it are not a leak.
    if (signal !== undefined) setMaxListeners(0, signal);
    await sleep(ms, undefined, signal === undefined ? {} : { signal }).catch(() => undefined);
  },
};

/** EC2 writes times as ISO 8601 with milliseconds, in UTC. */
export function timestamp(ms: number): string {
  return new Date(ms).toISOString();
}
