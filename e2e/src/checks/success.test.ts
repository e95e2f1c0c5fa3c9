import type { Operation } from '@moult/history-checker';
import { expect, test } from 'vitest';
import type { TrafficRecord } from '../traffic/traffic.js';
import { clientsActiveCheck } from './clients-active.js';
import { rulesFor } from './speed.js';
import { successCheck } from './success.js';

const groups: TrafficRecord['groups'] = new Map([
  ['in-place-1@kv-1', 'in-place'],
  ['all-1@kv-1', 'all'],
]);

/** So many writes of a client, the first ones answered. */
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

test('four of five answered writes to members in place pass, one less is red', () => {
  expect(held('in-place-1@kv-1', { sent: 100, answered: 80, withheld: 0 })).toBe('yes');
  expect(held('in-place-1@kv-1', { sent: 100, answered: 79, withheld: 0 })).toBe('no');
});

test('a write that was never sent, because too many were unanswered, counts as one that got no answer', () => {
  expect(held('in-place-1@kv-1', { sent: 100, answered: 90, withheld: 20 })).toBe('no');
});

test('a read that was never sent is no write, and one to a member that is being replaced is no matter', () => {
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

test('members that are being replaced are no matter for it, and without a write to another there is no verdict', () => {
  const none = { sent: 100, answered: 0, withheld: 0 };
  expect(held('all-1@kv-1', none)).toBeUndefined();
  expect(clientsActiveCheck(record('all-1@kv-1', none), []).held).toBe('undecided');
});

test('writes that got no answer while the host kept somebody waiting leave it open, unless somebody asked', () => {
  const counts = { sent: 100, answered: 50, withheld: 0 };
  // The second half got no answer; half of each one's time is enough, and less is not.
  const waits = (ms: number) => [{ who: 'kv-1', from: 50, to: 101, ms }];
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(26), 'without-waiting'))).toBe('undecided');
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(25), 'without-waiting'))).toBe('no');
  expect(held('in-place-1@kv-1', counts, rulesFor(waits(51), 'clock'))).toBe('no');
});
