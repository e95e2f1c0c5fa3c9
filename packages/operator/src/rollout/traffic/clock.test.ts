import { expect, test } from 'vitest';
import { processClock } from './clock.js';

test('the process clock matches the wall clock and is monotonic', () => {
  // The wall clock may have been adjusted since the process started, but by far less than a minute.
  expect(Math.abs(processClock.now() - Date.now())).toBeLessThan(60_000);
  const instants = Array.from({ length: 1_000 }, () => processClock.now());
  instants.forEach((at, index) => expect(at).toBeGreaterThanOrEqual(instants[index - 1] ?? 0));
});

test('a cancelled timer does not run', async () => {
  const ran: string[] = [];
  const forget = processClock.after(1, () => ran.push('forgotten'));
  forget();
  await new Promise<void>((resolve) => {
    processClock.after(5, resolve);
  });
  expect(ran).toEqual([]);
});
