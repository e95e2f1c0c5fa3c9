import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { HostWatch } from './host-watch.js';
import { scheduledIn } from './thread-waits.js';
import { parties } from './waits.js';

/** How long this thread has run or wanted to (ms). */
function busyMs(): number {
  const own = scheduledIn(readFileSync(`/proc/self/task/${String(process.pid)}/schedstat`, 'utf8'));
  if (own === null) throw new Error('this kernel has no schedstat');
  return own.ranMs + own.waitedMs;
}

/** The standstills that are seen when the watch, which asks for 100 ms of sleep, is woken after so long. */
async function standstillsAfter(ms: number, meanwhile: () => void = () => undefined) {
  let now = 0;
  const clock = { now: () => now, after: () => () => undefined };
  const watch = new HostWatch({ engine: process.pid, programs: [], disk: null }, clock);
  meanwhile();
  now = ms;
  const { waits } = await watch.stop();
  return waits.filter(({ who }) => who === parties.host);
}

test('a sleeper that wakes in time excuses nothing', async () => {
  expect(await standstillsAfter(110)).toEqual([]);
});

test('one that wakes late was on a host that stood still, for no longer than it was late', async () => {
  const seen = await standstillsAfter(600_100);
  expect(seen).toMatchObject([{ from: 0, to: 600_100 }]);
  expect(seen[0]?.ms).toBeGreaterThan(500_000);
  expect(seen[0]?.ms).toBeLessThanOrEqual(600_000);
});

// Safety rule: our own slowness is no excuse.
test('one that is late by its own work excuses nothing', async () => {
  const work = (): void => {
    const until = busyMs() + 200;
    while (busyMs() < until);
  };
  expect(await standstillsAfter(300, work)).toEqual([]);
});
