import type { Operation } from '@moult/history-checker/internal';
import type { TrafficRecord } from '@moult/operator/internal/traffic';
import { expect, test } from 'vitest';
import { observableGaps, longestObservable } from './observable-gaps.js';

const recordOf = (
  operations: readonly Operation[],
  withheld: TrafficRecord['withheld'] = [],
): TrafficRecord => ({
  operations,
  withheld,
  groups: new Map(),
  schedule: { from: 0, to: 1_000, everyMs: 25, minimumPerSecond: 20 },
});

/** Writes that are due every 25 ms, each sent with the given delay and answered 5 ms later. */
function writes(late: (due: number) => number): Operation[] {
  return Array.from({ length: 40 }, (_, index) => {
    const due = index * 25;
    const start = due + late(due);
    const value = `v${String(index)}`;
    const rest = { client: 'a-1@kv-1', kind: 'write', key: 'k', value, outcome: 'ok' } as const;
    return { ...rest, due, start, end: start + 5 };
  });
}

/** Marks the matching writes as unanswered. */
const unanswered = (all: readonly Operation[], is: (due: number) => boolean): Operation[] =>
  all.map((one) => (one.kind === 'write' && is(one.due ?? 0) ? { ...one, outcome: 'unknown' } : one));

test('while clients run, a write pause counts in full', () => {
  const silent = unanswered(
    writes(() => 0),
    (due) => due >= 300 && due <= 600,
  );
  expect(longestObservable(observableGaps(recordOf(silent)))).toBe(350);
});

test('a time without requests is not a write pause', () => {
  const idle = writes(() => 0).filter(({ due = 0 }) => due < 300 || due > 600);
  expect(longestObservable(observableGaps(recordOf(idle)))).toBe(25);
});

test('a stall of the clients is not a write pause', () => {
  const stalled = writes((due) => (due >= 300 && due < 600 ? 600 - due : 0));
  expect(longestObservable(observableGaps(recordOf(stalled)))).toBeLessThan(40);
});

test('the part of a write pause beyond the clients’ stall counts', () => {
  const late = writes((due) => (due >= 300 && due < 400 ? 400 - due : 0));
  const both = unanswered(late, (due) => due >= 300 && due <= 600);
  expect(Math.round(longestObservable(observableGaps(recordOf(both))))).toBe(230);
});

test('clients that withhold writes have not stalled, so the pause counts in full', () => {
  const idle = writes(() => 0).filter(({ due = 0 }) => due < 300 || due > 600);
  const write = { kind: 'write', group: 'all' } as const;
  const withheld = Array.from({ length: 13 }, (_, index) => ({ at: 300 + index * 25, ...write }));
  expect(longestObservable(observableGaps(recordOf(idle, withheld)))).toBe(350);
});
