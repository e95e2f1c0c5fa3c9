import { type Entry, parseEntry } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { nodesWithoutWrites } from './silent-turns.js';

const entry = (at: number, fact: object): Entry =>
  parseEntry(JSON.stringify({ seq: 0, id: 'one', at, by: 'ada', fact }));

/** Journal entries for a node that is down between two times. */
const out = (subject: string, from: number, to: number): readonly Entry[] => {
  const effect = { kind: 'stop-instance', instance: 'i-1' };
  return [
    entry(from, { kind: 'effect-intended', subject, step: 'take-down', attempt: 1, effect }),
    entry(to, { kind: 'step-passed', subject, step: 'prove', says: 'it is back' }),
  ];
};
const entries = [...out('consul-1', 10, 20), ...out('consul-2', 30, 40)];
const nodes = ['consul-1', 'consul-2'];

test('no node is reported if the application writes while each node is down', () => {
  expect(nodesWithoutWrites(entries, nodes, [])).toEqual([]);
  expect(
    nodesWithoutWrites(entries, nodes, [
      { from: 5, to: 19 },
      { from: 31, to: 45 },
    ]),
  ).toEqual([]);
});

test('a node is reported if a write pause spans its downtime, or if it was not replaced', () => {
  expect(nodesWithoutWrites(entries, nodes, [{ from: 10, to: 20 }])).toEqual(['consul-1']);
  expect(nodesWithoutWrites(entries, nodes, [{ from: 5, to: 50 }])).toEqual(nodes);
  expect(nodesWithoutWrites(entries, ['consul-3'], [])).toEqual(['consul-3']);
});
