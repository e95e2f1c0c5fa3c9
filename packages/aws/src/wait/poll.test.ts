import { expect, test } from 'vitest';
import { DeadlinePassed, poll, type PollResult } from './poll.js';

const polling = { what: 'a thing', everyMs: 1, deadlineMs: 60_000 };
const fault = (name: string): Error => Object.assign(new Error(`${name} happened`), { name });

test('it polls until it is done', async () => {
  let observationCount = 0;
  const observe = (): Promise<PollResult<number>> =>
    Promise.resolve(
      ++observationCount === 3
        ? { kind: 'done', value: observationCount }
        : { kind: 'not-yet', because: 'early' },
    );
  expect(await poll(observe, polling)).toBe(3);
});

test('past the deadline it says what was awaited and what was seen last', async () => {
  const waiting = poll(() => Promise.resolve({ kind: 'not-yet', because: 'state pending' }), {
    ...polling,
    deadlineMs: 20,
  });
  await expect(waiting).rejects.toBeInstanceOf(DeadlinePassed);
  await expect(waiting).rejects.toThrow(/for a thing; last seen: state pending\./);
});

test('expired credentials end a wait at the first attempt', async () => {
  let observationCount = 0;
  const observe = (): Promise<PollResult<never>> => {
    observationCount += 1;
    return Promise.reject(fault('ExpiredToken'));
  };
  await expect(poll(observe, polling)).rejects.toThrow('ExpiredToken happened');
  expect(observationCount).toBe(1);
});

test('a transient error does not end a wait', async () => {
  let observationCount = 0;
  const observe = (): Promise<PollResult<string>> =>
    ++observationCount < 3
      ? Promise.reject(fault('InternalError'))
      : Promise.resolve({ kind: 'done', value: 'there' });
  expect(await poll(observe, polling)).toBe('there');
});

test('a persistent error is reported at the deadline', async () => {
  const waiting = poll(() => Promise.reject(fault('InternalError')), { ...polling, deadlineMs: 20 });
  await expect(waiting).rejects.toThrow(/last seen: InternalError happened/);
});

test('an abort ends the pause between two attempts, with its reason', async () => {
  const stop = new AbortController();
  const waiting = poll(
    () => {
      setTimeout(() => stop.abort(new Error('interrupted')), 5);
      return Promise.resolve({ kind: 'not-yet', because: 'early' });
    },
    { ...polling, everyMs: 60_000, deadlineMs: 120_000, signal: stop.signal },
  );
  await expect(waiting).rejects.toThrow('interrupted');
});

test('an attempt that hangs is cut off at the deadline', async () => {
  const hang = (signal: AbortSignal): Promise<PollResult<never>> =>
    new Promise((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason as Error));
    });
  await expect(poll(hang, { ...polling, deadlineMs: 30 })).rejects.toBeInstanceOf(DeadlinePassed);
});

test('the caller is told the reason for each wait, including transient errors', async () => {
  const seen: string[] = [];
  const observations = [
    () => Promise.resolve({ kind: 'not-yet', because: 'it is pending' } as const),
    () => Promise.reject(fault('InternalError')),
    () => Promise.resolve({ kind: 'done', value: 'there' } as const),
  ];
  await poll(() => observations.shift()?.() ?? Promise.reject(new Error('too many looks')), {
    ...polling,
    tell: (text) => seen.push(text),
  });
  expect(seen).toEqual(['it is pending', 'InternalError happened']);
});

test('with wholeMs, each new reason restarts the deadline, up to the total limit', async () => {
  let now = 0;
  // Polls once per second, with a new progress message every fourth second, so that the deadline between two changes is never reached.
  const waiting = (news: (second: number) => string): Promise<number> =>
    poll(
      () => {
        now += 1000;
        const second = now / 1000;
        return Promise.resolve(
          second === 20 ? { kind: 'done', value: second } : { kind: 'not-yet', because: news(second) },
        );
      },
      { ...polling, deadlineMs: 5000, wholeMs: 30_000, now: () => now },
    );
  const everyFourth = (second: number): string => `phase ${String(Math.floor(second / 4))}`;
  expect(await waiting(everyFourth)).toBe(20);
  now = 0;
  await expect(waiting(() => 'phase 1')).rejects.toThrow(/last seen: phase 1/);
  expect(now).toBeLessThan(8000);
  now = 0;
  const endless = poll(
    () => {
      now += 1000;
      return Promise.resolve({ kind: 'not-yet', because: String(now) });
    },
    { ...polling, deadlineMs: 5000, wholeMs: 30_000, now: () => now },
  );
  await expect(endless).rejects.toBeInstanceOf(DeadlinePassed);
  expect(now).toBe(30_000);
});
