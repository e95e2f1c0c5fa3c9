import { expect, test } from 'vitest';
import { splitAbsences } from './absences.js';
import type { ObservedQuorum } from './model/quorum.js';

const stop = (node: string | null, from: number, step = 'take-down') =>
  ({
    node,
    spans: [{ from, to: from + 500, step, phase: 'fence', attempt: 1, state: 'passed', says: '' }],
  }) as const;
const restart = (node: string, stopped: number, started: number) => ({
  node,
  spans: [...stop(node, stopped).spans, ...stop(node, started, 'start-service').spans],
});
const quorum = {
  everyMs: 100,
  nodes: [
    { node: 'a', out: [{ from: 900, to: 5_000 }] },
    { node: 'b', out: [{ from: 1_200, to: 8_000 }] },
  ],
} as unknown as ObservedQuorum;

test.each([
  ['two overlapping stops', [stop('a', 1_000), stop('b', 1_300)], 2, []],
  ['a member that the run did not stop', [stop('a', 1_000)], 1, ['b for 6.8 s']],
  ['a member that was absent before its stop', [stop('a', 1_000), stop('b', 6_000)], 1, ['b for 4.8 s']],
  ['an absence that was noticed after its stop', [restart('a', 0, 4_000)], 1, ['b for 6.8 s']],
  ['an absence after the next start', [stop('a', 1_000), restart('b', 0, 600)], 1, ['b for 6.8 s']],
  ['a data conversion', [stop(null, 1_000, 'convert-data')], 2, []],
])('absences are split by cause for %s', (_, lanes, takenDown, late) => {
  expect(splitAbsences(quorum, { lanes, marks: [] })).toEqual({ takenDown, late });
});

test('with slow samples, an absence may begin at the last one before its stop', () => {
  const lanes = [stop('a', 1_000), stop('b', 6_000)];
  expect(splitAbsences({ ...quorum, everyMs: 7_500 }, { lanes, marks: [] }).late).toEqual([]);
});
