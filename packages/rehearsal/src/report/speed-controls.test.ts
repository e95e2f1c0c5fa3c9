import type { Operation } from '@moult/history-checker/internal';
import { replacementsOf } from '@moult/report/internal';
import { beforeAll, expect, test } from 'vitest';
import { downTimes } from '../checks/speed.js';
import { type HostLoad, parties } from '../host/waits.js';
import { busyHost, verdictOf } from '../test-support/controls.js';
import { simulateEvidence } from '../test-support/material.js';
import type { Evidence } from '../checks/evidence.js';

let seen: Evidence;

beforeAll(async () => {
  seen = await simulateEvidence();
});

/** The verdict on a simulated rehearsal, with the observations in `changed` overridden. */
const verdictOn = (changed: Partial<Evidence>): ReturnType<typeof verdictOf> =>
  verdictOf({ ...seen, ...changed });

function withOperations(operations: readonly Operation[]): Pick<Evidence, 'watched'> {
  return { watched: { ...seen.watched, record: { ...seen.watched.record, operations } } };
}

/** The evidence with no write answered during these intervals (ms). */
function silentFrom(
  ...silences: readonly (readonly [from: number, ms: number])[]
): Pick<Evidence, 'watched'> {
  const isSilent = (end = 0): boolean => silences.some(([from, ms]) => end > from && end < from + ms);
  return withOperations(
    seen.watched.record.operations.map((one): Operation =>
      one.kind === 'write' && isSilent(one.end) ? { ...one, outcome: 'unknown' } : one,
    ),
  );
}

test('a write pause above the budget fails, and names the step that was running', () => {
  const { schedule } = seen.watched.record;
  const { kind, says } = verdictOn(silentFrom([(schedule.from + schedule.to) / 2, 6_000]));
  expect(kind).toBe('failed');
  expect(says).toMatch(/no write was acknowledged for 6\.\d+ s \(5\.00 s allowed\), during kv-\d /);
});

test('with real data, a long pause is a remark, and fails only a budget that was asked for', () => {
  const { schedule } = seen.watched.record;
  const environment = {
    ...seen.environment,
    copy: { environment: 'prod', backup: '20260102-030405', phases: [] },
  };
  const paused = { environment, ...silentFrom([(schedule.from + schedule.to) / 2, 6_000]) };
  expect(verdictOn(paused).kind).toBe('passed');
  expect(verdictOn(paused).says).toContain('no write was acknowledged for 6');
  expect(verdictOn({ ...paused, asked: { outage: true, rest: false } }).kind).toBe('failed');
});

test('a write pause during a rollback is attributed to the rollback', () => {
  const end = seen.run.entries.at(-1)?.at ?? 0;
  const middle = seen.run.entries[Math.floor(seen.run.entries.length / 2)]?.at ?? 0;
  // Splits the journal in two, so that its second half stands for a rollback run.
  const run = { ...seen.run, entries: seen.run.entries.filter(({ at }) => at < middle) };
  const later = { ...seen.run, run: 'rollback', entries: seen.run.entries.filter(({ at }) => at >= middle) };
  const unanswered = silentFrom([middle + 100, Math.min(6_000, end - middle)]);
  expect(verdictOn({ run, ...unanswered }).says).toContain('while no known step was running');
  expect(verdictOn({ run, followed: later, ...unanswered }).says).toMatch(/allowed\), during kv-\d /);
});

test('a second leader change fails with leadership transfer, unless the scenario disrupts leaders', () => {
  const at = seen.watched.samples.at(-1)?.answered ?? 0;
  const samples = [1, 2].flatMap((step) =>
    seen.watched.samples.slice(-3).map((one) => {
      const answer =
        one.answer.kind === 'answered'
          ? { ...one.answer, term: Number(one.answer.term) + step, leader: step === 1 ? 'kv-1' : 'kv-2' }
          : one.answer;
      return { ...one, asked: at + step * 100, answered: at + step * 100 + 1, answer };
    }),
  );
  const watched = { ...seen.watched, samples: [...seen.watched.samples, ...samples] };
  const { kind, says } = verdictOn({ watched });
  expect(kind).toBe('failed');
  expect(says).toContain('leadership was transferred once, with no other election');
  expect(verdictOn({ watched, leadership: 'disturbed' }).kind).toBe('passed');
  // Returns the verdict with a host wait just before the election. A wait of half the election timeout is enough to blame the election on
  // the host.
  const excused = (ms: number): string => {
    const waits = [{ who: 'kv-1', from: at - 1_000, to: at, ms }];
    return verdictOn({ watched: { ...watched, host: { ...busyHost, waits } } }).kind;
  };
  expect([excused(600), excused(400)]).toEqual(['passed', 'failed']);
});

const firstReplaced = (): number => replacementsOf(seen.run.entries)[0]?.from ?? 0;

test('on an idle host, a handover as slow as a PostgreSQL switchover is checked only against the service’s budget', () => {
  const paused = silentFrom([firstReplaced(), 4_400]);
  expect(verdictOn({ ...paused, maxOutageMs: 6_000 })).toEqual({ kind: 'passed', says: '' });
  const { kind, says } = verdictOn({ ...paused, maxOutageMs: 4_000 });
  expect(kind).toBe('failed');
  expect(says).toContain('(4.00 s allowed)');
});

/** The verdict on a simulated rehearsal with a write pause of 6.5 s in the middle, given these CPU and disk waits. */
function outage(waits: HostLoad['waits'], asked = seen.asked): ReturnType<typeof verdictOn> {
  const unanswered = silentFrom([middle(), 6_500]).watched;
  const host = { ...busyHost, waits };
  // `leadership: 'disturbed'` turns off the check that counts elections, which is not under test here.
  return verdictOn({ watched: { ...unanswered, host }, asked, leadership: 'disturbed' });
}

const middle = (): number => {
  const { from, to } = seen.watched.record.schedule;
  return (from + to) / 2;
};

const waited = (who: string, from: number, ms: number) => ({ who, from, to: from + 6_500, ms });

test('a write pause that is within budget after subtracting host waits passes, with a remark and figures', () => {
  const { kind, says } = outage([waited('kv-1', middle(), 4_000), waited(parties.clients, middle(), 1_000)]);
  expect(kind).toBe('passed');
  expect(says).toMatch(
    /This host was too busy to judge the outage: no write was acknowledged for 6\.53 s \(5\.00 s allowed\), during kv-\d .*; 4\.00 s of it .* host \(kv-1 4\.00 s, the clients 1\.00 s\)\.$/m,
  );
});

test('a slow upgrade fails on an idle host, and if host waits explain too little of it', () => {
  expect(outage([]).kind).toBe('failed');
  expect(outage([waited('kv-1', middle(), 1_400)]).kind).toBe('failed');
  // Concurrent waits do not add up.
  expect(outage([waited('kv-1', middle(), 1_400), waited('kv-2', middle(), 1_400)]).kind).toBe('failed');
  // Waits before and after the write pause do not count.
  expect(outage([waited('kv-1', middle() - 7_000, 6_500)]).kind).toBe('failed');
});

test('an explicit budget applies however busy the host was', () => {
  const waits = [waited('kv-1', middle(), 6_500)];
  expect(outage(waits).kind).toBe('passed');
  expect(outage(waits, { outage: true, rest: false }).kind).toBe('failed');
  expect(outage(waits, { outage: false, rest: true }).kind).toBe('failed');
});

test('host waits of a node that is being replaced excuse nothing, because it serves no client', () => {
  const [down] = downTimes(seen.run.entries);
  if (down === undefined) throw new Error('a node was taken down');
  const { watched } = silentFrom([down.from + 50, 6_500]);
  const verdict = (who: string): string => {
    const host = { ...busyHost, waits: [waited(who, down.from + 50, 6_500)] };
    return verdictOn({ watched: { ...watched, host }, leadership: 'disturbed' }).kind;
  };
  expect(verdict(down.node)).toBe('failed');
  expect(verdict(parties.engine)).toBe('passed');
});
