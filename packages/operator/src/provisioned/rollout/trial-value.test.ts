import type { Clock } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { readWithRetry, writeWithRetry } from './trial-value.js';

const values = new Map([['moult/created', 'by ada']]);

const { signal: never } = new AbortController();

/** A clock that advances only when it sleeps. */
function clock(): Clock {
  let at = 0;
  return {
    now: () => at,
    sleep: (ms) => {
      at += ms;
      return Promise.resolve();
    },
  };
}

/** A call that fails `failures` times and then returns `value`. */
function after<Value>(failures: number, value: Value): { asked: number; ask: () => Promise<Value> } {
  const counted = {
    asked: 0,
    ask: () => {
      counted.asked += 1;
      if (counted.asked > failures) return Promise.resolve(value);
      return Promise.reject(new Error(`i-1 accepts no SSH login yet (${String(counted.asked)})`));
    },
  };
  return counted;
}

test('a write is retried after an SSH failure or an election', async () => {
  const write = after(2, undefined);
  await writeWithRetry({ write: write.ask }, values, { clock: clock(), stop: never });
  expect(write.asked).toBe(3);
});

test('a write that is never accepted fails with the last error, within a bounded time', async () => {
  const write = after(Infinity, undefined);
  const time = clock();
  await expect(writeWithRetry({ write: write.ask }, values, { clock: time, stop: never })).rejects.toThrow(
    'accepts no SSH login',
  );
  expect(time.now()).toBeLessThanOrEqual(45_000);
});

test('a value that a member lacks is read again', async () => {
  const answers = [['moult/created on consul-3'], []];
  const missing = (): Promise<readonly string[]> => Promise.resolve(answers.shift() ?? []);
  expect(await readWithRetry({ missing }, values, { clock: clock(), stop: never })).toEqual([]);
  expect(answers).toEqual([]);
});

test('an unreachable member is queried again', async () => {
  const missing = after(1, []);
  expect(await readWithRetry({ missing: missing.ask }, values, { clock: clock(), stop: never })).toEqual([]);
  expect(missing.asked).toBe(2);
});

test('values that are still missing at the deadline are returned', async () => {
  const missing = (): Promise<readonly string[]> => Promise.resolve(['moult/created on consul-3']);
  expect(await readWithRetry({ missing }, values, { clock: clock(), stop: never })).toEqual([
    'moult/created on consul-3',
  ]);
});

test('a stop request waits only for the current attempt', async () => {
  const write = after(Infinity, undefined);
  const person = new AbortController();
  const ask = (): Promise<undefined> => {
    person.abort();
    return write.ask();
  };
  const stopped = writeWithRetry({ write: ask }, values, { clock: clock(), stop: person.signal });
  await expect(stopped).rejects.toThrow(expect.objectContaining({ name: 'AbortError' }) as Error);
  expect(write.asked).toBe(1);
});
