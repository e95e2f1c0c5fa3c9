import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withTimeout } from './with-timeout.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Resolves after `ms` milliseconds. */
const after = (ms: number): Promise<string> =>
  new Promise((resolve) => setTimeout(() => resolve('a connection'), ms));

test('a timely result is returned, and no timer is left', async () => {
  const late = vi.fn();
  const given = withTimeout(after(99), { limitMs: 100, because: () => 'too late', late });
  await vi.advanceTimersByTimeAsync(99);
  expect(await given).toBe('a connection');
  expect(vi.getTimerCount()).toBe(0);
  expect(late).not.toHaveBeenCalled();
});

test('a timeout rejects with its reason, and the late result goes to the callback', async () => {
  const late = vi.fn();
  const given = withTimeout(after(200), { limitMs: 100, because: () => 'the machine does not answer', late });
  const refused = expect(given).rejects.toThrow('the machine does not answer');
  await vi.advanceTimersByTimeAsync(100);
  await refused;
  expect(late).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(100);
  expect(late).toHaveBeenCalledExactlyOnceWith('a connection');
});

test('an early failure keeps its own error', async () => {
  const failed = Promise.reject(new Error('connection refused'));
  await expect(withTimeout(failed, { limitMs: 100, because: () => 'too late' })).rejects.toThrow(
    'connection refused',
  );
});
