import type { Operation } from '@moult/history-checker/internal';
import type { TrafficRecord } from '@moult/rehearsal';
import { expect, test } from 'vitest';
import { costOfKill, pauseTable } from './killed-leader.js';

const recordOf = (operations: readonly Operation[]): TrafficRecord => ({
  operations,
  withheld: [],
  groups: new Map(),
  schedule: { from: 0, to: 4_000, everyMs: 25, minimumPerSecond: 20 },
});

/** Writes every 25 ms, acknowledged 5 ms later unless the cluster had no leader. */
const writes = (leaderless: (due: number) => boolean): Operation[] =>
  Array.from({ length: 160 }, (_, index) => {
    const due = index * 25;
    const rest = { client: 'a-1@kv-1', kind: 'write', key: 'k', value: `v${String(index)}` } as const;
    return { ...rest, due, start: due, end: due + 5, outcome: leaderless(due) ? 'unknown' : 'ok' };
  });

test('the cost of a kill is the longest write pause after it', () => {
  expect(costOfKill(recordOf(writes((due) => due >= 1_000 && due < 2_000)), 1_010)).toBe(1_025);
});

test('a write pause before the kill does not count', () => {
  expect(costOfKill(recordOf(writes((due) => due >= 500 && due < 900)), 2_000)).toBe(25);
});

test('a cluster that accepts no write after the kill has no comparable cost', () => {
  const dead = recordOf(writes((due) => due >= 1_000));
  expect(() => costOfKill(dead, 1_010)).toThrow('no write was acknowledged after the leader was killed');
});

test('the table has both pauses and their ratio', () => {
  expect(pauseTable('postgres', { upgradeMs: 3_800, killedLeaderMs: 24_700 }).at(-1)).toBe(
    '| postgres | 3.8 s | 24.7 s | 15 % |',
  );
});
