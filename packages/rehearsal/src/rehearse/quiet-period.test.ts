import type { KvTarget } from '@moult/service';
import { expect, test } from 'vitest';
import type { RehearsedService } from '../rehearsed-service.js';
import type { RunRead } from '../watch/journal.js';
import { LiveWatch, noLiveStatus } from '../watch/live-status.js';
import { computeRemainingQuietMs, findLastChange } from './quiet-period.js';

interface Faults {
  readonly pause?: readonly [from: number, to: number];
  readonly missedAt?: number;
}

/** The status after ten seconds of ten writes a second. */
async function watchTraffic({ pause = [0, 0], missedAt }: Faults) {
  let now = 0;
  const live = new LiveWatch({ now: () => now, after: () => () => undefined });
  const target = live.observeWrites({ put: () => Promise.resolve({ kind: 'ok' }) } as unknown as KvTarget);
  const probe = live.observeSamples({
    node: 'kv-1',
    look: () => Promise.resolve({ kind: 'failed', because: 'connection refused' }),
  });
  const { signal } = new AbortController();
  for (; now < 10_000; now += 100) {
    if (now < pause[0] || now >= pause[1]) await target.put('key', 'value', signal);
    if (now === missedAt) await probe.look(signal);
  }
  return live.seen();
}

test.each<[string, Faults, number | undefined, number]>([
  ['a run that ended four seconds ago', {}, 6_000, 0],
  ['a run that ended a second ago', {}, 9_000, 2_000],
  ['a scenario without a run', {}, undefined, 3_000],
  ['a member that was restarted after the run', { missedAt: 9_500 }, 1_000, 2_500],
  ['a write pause after the run', { pause: [7_000, 8_000] }, 1_000, 1_000],
  ['a write pause that has not ended', { pause: [5_000, Infinity] }, 1_000, 3_000],
])('the clients run for three seconds after %s', async (_, faults, runEndedAt, remainingMs) => {
  expect(computeRemainingQuietMs(await watchTraffic(faults), runEndedAt)).toBe(remainingMs);
});

test('clients that have reported nothing run for the whole period', () => {
  expect(computeRemainingQuietMs(noLiveStatus, 1_000)).toBe(3_000);
});

test('the last change is the end of the last run, except for a definition, whose settings are applied later', () => {
  const endAt = (at: number) => ({ entries: [{ at: 1 }, { at }] }) as unknown as RunRead;
  expect(findLastChange({}, { run: endAt(2) })).toBe(2);
  expect(findLastChange({}, { run: endAt(2), followed: endAt(3) })).toBe(3);
  expect(findLastChange({ own: {} } as RehearsedService, { run: endAt(2) })).toBeUndefined();
});
