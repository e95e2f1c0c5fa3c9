import { setTimeout as sleep } from 'node:timers/promises';
import type { Clock } from '@moult/rolling-upgrade/internal';

/**
 * A clock in milliseconds since the epoch that counts system sleep and never goes backwards. If the wall clock is set back, this one stands still until
 * it has caught up.
 */
export function runnerClock(): Clock {
  let latest = 0;
  return {
    now: () => {
      latest = Math.max(latest, Date.now());
      return latest;
    },
    // ±10% jitter keeps two runners from polling in step.
    sleep: (ms) => sleep(ms * (0.9 + Math.random() * 0.2)),
  };
}
