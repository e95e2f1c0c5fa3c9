import type { Operation } from '@moult/history-checker/internal';
import { clientsActiveCheck, type TrafficRecord } from '@moult/operator/internal/traffic';
import { expect, test } from 'vitest';
import { rulesFor } from './speed.js';
import { successCheck } from './success.js';

const groups: TrafficRecord['groups'] = new Map([
  ['in-place-1@kv-1', 'in-place'],
  ['all-1@kv-1', 'all'],
]);

/** A traffic record of one client's writes, of which the first ones were answered. */
function record(
  client: string,
  { sent, answered, withheld }: { sent: number; answered: number; withheld: number },
): TrafficRecord {
  const operations = Array.from({ length: sent }, (_, index): Operation => {
    const asked = {
      client,
      kind: 'write',
      key: 'k',
      value: `v${String(index)}`,
      start: index,
      end: index + 1,
    } as const;
    return { ...asked, outcome: index < answered ? 'ok' : 'unknown' };
  });
  const schedule = { from: 0, to: 1_000, everyMs: 10, minimumPerSecond: 20 };
  const unsent = Array.from(
    { length: withheld },
    (_, at) => ({ at, kind: 'write', group: 'in-place' }) as const,
  );
  return { schedule, operations, groups, withheld: unsent };
}

const quiet = rulesFor([], 'without-waiting');

const held = (
  client: string,
  counts: { sent: number; answered: number; withheld: number },
  rules = quiet,
): string | undefined => successCheck(record(client, counts), rules)[0]?.held;

test('the check passes if four of five writes to in-service members are answered, and fails below that', () => {
  expect(held('in-place-1@kv-1', { sent: 100, answered: 80, withheld: 0 })).toBe('yes');
  expect(held('in-place-1@kv-1', { sent: 100, answered: 79, withheld: 0 })).toBe('no');
});

test('a write that was withheld because too many were pending counts as unanswered', () => {
  expect(held('in-place-1@kv-1', { sent: 100, answered: 90, withheld: 20 })).toBe('no');
});

test('withheld reads, and withheld writes to a member being replaced, do not count', () => {
  const all = record('in-place-1@kv-1', { sent: 100, answered: 100, withheld: 0 });
  const withheld = Array.from({ length: 100 }, (_, at) => [
    { at, kind: 'read', group: 'in-place' } as const,
    { at, kind: 'write', group: 'all' } as const,
  ]).flat();
  expect(successCheck({ ...all, withheld }, quiet)).toMatchObject([
    { evidence: '100.0 %: 100 of 100 (100 acknowledged, 0 refused compare-and-sets)' },
  ]);
});

test('a compare-and-set that was refused was answered', () => {
  const cas: Operation = {
    client: 'in-place-1@kv-1',
    kind: 'compare-and-set',
    key: 'k',
    value: 'a',
    expected: 'b',
    start: 1,
    end: 2,
    outcome: 'ok',
    returned: false,
  };
  const { schedule } = record('in-place-1@kv-1', { sent: 0, answered: 0, withheld: 0 });
  expect(successCheck({ schedule, operations: [cas], groups, withheld: [] }, quiet)).toMatchObject([
    { held: 'yes' },
  ]);
});

test('members being replaced are ignored, and without a write to another member there is no result', () => {
  const none = { sent: 100, answered: 0, withheld: 0 };
  expect(held('all-1@kv-1', none)).toBeUndefined();
  expect(clientsActiveCheck(record('all-1@kv-1', none), []).held).toBe('undecided');
});

test('writes that went unanswered during host waits leave the check undecided, unless the budget is explicit', () => {
  const counts = { sent: 100, answered: 50, withheld: 0 };
  // Half of the writes went unanswered. Such a write is blamed on an overloaded host only if CPU and disk waits cover at least half of its
  // duration.
  const waits = (ms: number) => [{ who: 'kv-1', from: 50, to: 101, ms }];
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(26), 'without-waiting'))).toBe('undecided');
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(25), 'without-waiting'))).toBe('no');
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(51), 'clock'))).toBe('no');
});
