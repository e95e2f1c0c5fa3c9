import type { RunEvent } from '@moult/rolling-upgrade/internal';
import { afterEach, expect, test, vi } from 'vitest';
import { MarkerWriter } from './marker-writer.js';

afterEach(() => void vi.restoreAllMocks());

const waitingAt = (subject: string, step: string) =>
  ({ kind: 'waiting', at: 0, waits: [{ subject, step, for: [] }] }) as unknown as RunEvent;

/** Three members on a clock that only their writes, and `gapAfter`, advance. */
function createCluster(isCommand: boolean, tookMs: number, travelMs = 0) {
  const state = { time: 0, tookMs, accepting: 'abc', recipients: 'abc', hanging: '', tried: '' };
  vi.spyOn(performance, 'now').mockImplementation(() => state.time);
  const writeTo = (node: string) => async (signal: AbortSignal) => {
    state.tried += node;
    if (state.hanging === node) await new Promise((_, reject) => signal.addEventListener('abort', reject));
    state.time += state.tookMs;
    if (!state.accepting.includes(node)) throw new Error('read only');
  };
  const open = (node: string) => Promise.resolve(state.recipients.includes(node) ? writeTo(node) : null);
  const writer = new MarkerWriter({ isCommand, open }, ['a', 'b', 'c'], () => travelMs);
  const gapAfter = async (restMs: number): Promise<number> => {
    const before = writer.now();
    state.time += restMs;
    await writer.write();
    return writer.now() - before;
  };
  return { state, writer, gapAfter };
}

test('writes find the only member that accepts them, stay with it, and skip members that are no recipients', async () => {
  const { state, writer } = createCluster(true, 20);
  Object.assign(state, { recipients: 'bc', accepting: 'c' });
  await writer.write();
  await writer.write();
  state.accepting = 'b';
  await writer.write();
  expect(state.tried).toBe('bcccb');
});

test.each([
  ['a slow request', false, 2_000, 0],
  ['a fast command', true, 20, 0],
  ['a fast command from far away', true, 1_020, 1_000],
])('all time between two writes counts for %s', async (_, isCommand, tookMs, travelMs) => {
  const { writer, gapAfter } = createCluster(isCommand, tookMs, travelMs);
  await writer.write();
  expect([await gapAfter(500), writer.resolutionMs]).toEqual([500 + tookMs, 0]);
});

test('the start-up and rest of a slow command are its resolution, and only its extra time is a gap', async () => {
  const { state, writer, gapAfter } = createCluster(true, 2_000);
  await writer.write();
  expect(writer.resolutionMs).toBe(14_000);
  expect([await gapAfter(14_000), writer.resolutionMs]).toEqual([0, 16_000]);
  state.tookMs = 7_000;
  expect(await gapAfter(14_000)).toBe(5_000);
});

test('after every member has failed a slow write, there is no rest and all time counts as a gap', async () => {
  const { state, writer, gapAfter } = createCluster(true, 2_000);
  await writer.write();
  state.accepting = '';
  await expect(writer.write()).rejects.toThrow('no member');
  writer.follow(waitingAt('a', 'prove'));
  expect(await writer.rest(AbortSignal.abort())).toBe(false);
  state.accepting = 'a';
  expect(await gapAfter(14_000)).toBe(16_000);
});

test('a write through the member that the run stops moves to another one', async () => {
  const { state, writer } = createCluster(true, 2_000);
  await writer.write();
  state.hanging = 'a';
  const written = writer.write();
  writer.follow(waitingAt('a', 'take-down'));
  await written;
  writer.follow(waitingAt('b', 'take-down'));
  await writer.write();
  expect(state.tried).toBe('aabc');
});

test('no write is due before the first step of a node, or right after a slow command', async () => {
  const { writer } = createCluster(true, 2_000);
  await expect(writer.rest(AbortSignal.timeout(20))).rejects.toThrow('aborted');
  writer.follow(waitingAt('cluster.opening', 'before-run'));
  await expect(writer.rest(AbortSignal.timeout(20))).rejects.toThrow('aborted');
  writer.follow(waitingAt('a', 'prove'));
  await writer.rest(new AbortController().signal);
  await writer.write();
  await expect(writer.rest(AbortSignal.timeout(20))).rejects.toThrow('aborted');
});

test.each(['hand-over', 'take-down'])(
  '%s ends a rest, and the next one comes ten seconds after that step',
  async (step) => {
    const { state, writer } = createCluster(true, 2_000);
    writer.follow(waitingAt('b', 'save-snapshot'));
    await writer.write();
    const resting = writer.rest(new AbortController().signal);
    writer.follow(waitingAt('b', step));
    await resting;
    writer.follow(waitingAt('b', 'snapshot-volume'));
    state.time += 9_000;
    await writer.rest(AbortSignal.abort());
    state.time += 1_000;
    await expect(writer.rest(AbortSignal.abort())).rejects.toThrow('aborted');
  },
);
