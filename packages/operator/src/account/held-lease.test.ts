import type { Held, Lease, LeaseAnswer } from '@moult/rolling-upgrade/internal';
import { beforeEach, expect, test, vi } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { type HeldLease, withLease } from './held-lease.js';

const held: Held = { holder: 'ada', epoch: 1, until: 60_000 };
const calls: string[] = [];

function lease(answers: { acquire?: LeaseAnswer; renew?: LeaseAnswer }): Lease {
  const say = (name: string, answer: LeaseAnswer) => {
    calls.push(name);
    return Promise.resolve(answer);
  };
  const yes: LeaseAnswer = { kind: 'held', held };
  return {
    acquire: () => say('acquire', answers.acquire ?? yes),
    renew: () => say('renew', answers.renew ?? yes),
    check: () => say('check', yes),
    release: async () => {
      await say('release', yes);
    },
  };
}

let now = 0;

const who = {
  holder: 'ada',
  signal: new AbortController().signal,
  say: () => undefined,
  again: describeStep('npx @moult/infra-v2 upgrade'),
  statusCommand: describeStep('npx @moult/infra-v2 status'),
  now: () => now,
};

beforeEach(() => {
  calls.length = 0;
  now = 0;
});

test('the lease is released when the work succeeds or fails', async () => {
  expect(await withLease(lease({}), who, () => Promise.resolve(7))).toBe(7);
  await expect(withLease(lease({}), who, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  expect(calls).toEqual(['acquire', 'release', 'acquire', 'release']);
});

test('no work starts while another runner holds the lease, and the error names it', async () => {
  const taken: LeaseAnswer = { kind: 'taken', by: 'grace', until: Date.UTC(2026, 0, 1, 12, 30) };
  const work = vi.fn();
  await expect(withLease(lease({ acquire: taken }), who, work)).rejects.toMatchObject({
    exitCode: 3,
    message: 'grace holds the lease of this cluster, until 12:30:00 UTC at least.',
  });
  expect(work).not.toHaveBeenCalled();
});

test("the error includes the holder's start time if its name contains one", async () => {
  const by = `grace@elsewhere-17-${Date.UTC(2026, 0, 1, 12, 0, 5).toString(36)}`;
  const taken: LeaseAnswer = { kind: 'taken', by, until: Date.UTC(2026, 0, 1, 12, 30) };
  await expect(withLease(lease({ acquire: taken }), who, vi.fn())).rejects.toMatchObject({
    message: `${by} holds the lease of this cluster since 2026-01-01 12:00:05 UTC, until 12:30:00 UTC at least.`,
  });
});

const byGrace: LeaseAnswer = { kind: 'taken', by: 'grace', until: 1e15 };
const removed: string[] = [];

/** Test work that removes three items, checking the lease before each, and sleeps before the second. */
async function removeThree({ still }: HeldLease): Promise<void> {
  removed.length = 0;
  for (const resource of ['instance', 'subnet', 'vpc']) {
    await still();
    removed.push(resource);
    now += 61_000;
  }
}

// Safety rule: a process that has lost its lease changes nothing. If `still` did not renew the lease, all three items would be removed and
// this test would fail.
test("a process that slept past the lease's expiry removes nothing after a takeover", async () => {
  await expect(withLease(lease({ renew: byGrace }), who, removeThree)).rejects.toMatchObject({
    exitCode: 3,
    message: 'grace took over; this command makes no further changes.',
    step: who.statusCommand,
  });
  expect(removed).toEqual(['instance']);
});

test('an expired lease that was not taken over is renewed, and the work continues', async () => {
  const renewed: LeaseAnswer = { kind: 'held', held: { ...held, until: 1e15 } };
  await withLease(lease({ renew: renewed }), who, removeThree);
  expect(removed).toEqual(['instance', 'subnet', 'vpc']);
  expect(calls).toEqual(['acquire', 'renew', 'release']);
});

test('an unreachable store stops the work only after the lease has expired', async () => {
  const silent: Lease = { ...lease({}), renew: () => Promise.reject(new Error('no answer')) };
  await expect(withLease(silent, who, removeThree)).rejects.toMatchObject({
    message:
      'the lease has expired, and another run may have taken over; this command makes no further changes.',
  });
  expect(removed).toEqual(['instance']);
});

test("the lost lease is reported as the cause, instead of the work's abort error", async () => {
  const work = async ({ still }: HeldLease): Promise<void> => {
    now += 61_000;
    await still().catch(() => undefined);
    throw new DOMException('interrupted', 'AbortError');
  };
  await expect(withLease(lease({ renew: byGrace }), who, work)).rejects.toThrow('grace took over');
});

test('a heartbeat that finds another holder aborts the work', async () => {
  const work = ({ lost }: HeldLease): Promise<never> =>
    new Promise((_, reject) => {
      lost.addEventListener('abort', () => reject(new Error('aborted')));
    });
  const often = { ...who, heartbeatMs: 5 };
  await expect(withLease(lease({ renew: byGrace }), often, work)).rejects.toThrow('grace took over');
});

test('a renewal that fails on a congested link is retried long before the next heartbeat', async () => {
  const events: string[] = [];
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const renew = (): Promise<LeaseAnswer> => {
    events.push('renewal');
    if (events.length > 1) return Promise.resolve({ kind: 'held', held: { ...held } });
    setTimeout(finish, 450);
    return Promise.reject(new Error('timeout'));
  };
  await withLease({ ...lease({}), renew }, { ...who, heartbeatMs: 500 }, () => finished);
  expect(events).toEqual(['renewal', 'renewal']);
});
