import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { guardDisk } from './guard-disk.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const clock = {
  now: () => Date.now(),
  after: (ms: number, work: () => void) => {
    const timer = setTimeout(work, ms);
    return () => clearTimeout(timer);
  },
};

const reached = { unit: 'bytes', aimPerSecond: 100, reachedPerSecond: 100, lastError: null } as const;

/** Runs a load for 100 s, on a disk that loses 1 GiB a second. */
async function runLoad(freeGiB: number) {
  const began = Date.now();
  const stops: number[] = [];
  const stopLoad = () => {
    stops.push(Date.now() - began);
    return Promise.resolve(reached);
  };
  using load = guardDisk(stopLoad, () => (freeGiB - (Date.now() - began) / 1_000) * 2 ** 30, clock);
  await vi.advanceTimersByTimeAsync(100_000);
  return { stops, load: await load.stop() };
}

test('a load runs to the end while the disk has room', async () => {
  expect(await runLoad(200)).toEqual({ stops: [100_000], load: reached });
});

test('a load is stopped before the disk is full, and its rate is the mean of the whole time', async () => {
  expect(await runLoad(24)).toMatchObject({
    stops: [20_000],
    load: { reachedPerSecond: 20, lastError: expect.stringContaining('5 GiB free') as string },
  });
});
