import { FakeClock } from '@moult/operator/internal/traffic/testing';
import { type LoadProfile, type LoadWriter, smallWrites } from '@moult/service';
import { expect, test } from 'vitest';
import { firstBatchMs, PacedLoad } from './paced-load.js';

const profile: LoadProfile = { ...smallWrites, perSecond: 200, concurrency: 4 };

const answerAfter =
  (clock: FakeClock, ms: number): LoadWriter =>
  () =>
    new Promise<void>((resolve) => void clock.after(ms, resolve));

const refuse: LoadWriter = () => Promise.reject(new Error('refused'));

test('a cluster that keeps up reaches the aim, and gets nothing after the stop', async () => {
  const clock = new FakeClock();
  const bulk = { ...profile, unit: 'bytes', perSecond: 20_000_000, batchSize: 40_000_000 } as const;
  const load = new PacedLoad(bulk, [answerAfter(clock, 1_800)], clock);
  await clock.pass(61_900);
  const result = load.stop();
  expect(result).toMatchObject({ unit: 'bytes', aimPerSecond: 20_000_000, lastError: null });
  expect(result.reachedPerSecond / 1e6).toBeCloseTo(20, 0);
  await clock.pass(2_000);
  expect(clock.timers).toBe(0);
  expect(load.stop()).toEqual(result);
});

test('a slow cluster gets no more than the allowed pending batches, and the rate shows it', async () => {
  const clock = new FakeClock();
  const load = new PacedLoad(profile, [answerAfter(clock, 95)], clock);
  await clock.pass(10_000);
  expect(load.stop().reachedPerSecond).toBeOneOf([39, 40]);
});

test('failed batches do not count', async () => {
  const clock = new FakeClock();
  const load = new PacedLoad(
    profile,
    [(batch, signal) => (batch === 0 ? Promise.resolve() : refuse(batch, signal))],
    clock,
  );
  await clock.pass(10_000);
  expect(load.stop()).toMatchObject({ reachedPerSecond: 0, lastError: 'refused' });
});

test('the other writers take over from one that hangs and from one that fails', async () => {
  const clock = new FakeClock();
  const load = new PacedLoad(
    profile,
    [() => new Promise(() => undefined), refuse, answerAfter(clock, 5)],
    clock,
  );
  await clock.pass(10_000);
  expect(load.stop().reachedPerSecond).toBeGreaterThan(190);
});

test('a pause is not made up for with a burst', async () => {
  const clock = new FakeClock();
  let sent = 0;
  using _ = new PacedLoad({ ...profile, concurrency: 10_000 }, [() => Promise.resolve((sent += 1))], clock);
  await clock.sleepThrough(30_000);
  expect(sent).toBeLessThan(210);
});

test('a load that is never acknowledged stops, and names the last error', async () => {
  const clock = new FakeClock();
  const waiting = new PacedLoad(profile, [refuse], clock).awaitFirstBatch().catch((error: unknown) => error);
  await clock.pass(firstBatchMs);
  expect(await waiting).toEqual(new Error('No write of the heavy load was acknowledged: refused'));
  expect(clock.timers).toBe(0);
});

test('a slow start does not raise the rate above the aim', async () => {
  const clock = new FakeClock();
  const started = new Promise<void>((resolve) => void clock.after(5_000, resolve));
  const load = new PacedLoad({ ...profile, concurrency: 100 }, [() => started], clock);
  await clock.pass(7_000);
  expect(load.stop().reachedPerSecond).toBeCloseTo(200, -1);
});
