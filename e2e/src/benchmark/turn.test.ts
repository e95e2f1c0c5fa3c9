import type { Entry, Fact } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { outOf, turnLines, turnOf } from './turn.js';

const at = (ms: number, fact: Fact): Entry => ({ seq: 0, id: 'x', by: 'ada', at: ms, fact });
const takeDown = (ms: number, subject: string): Entry =>
  at(ms, {
    kind: 'effect-intended',
    subject,
    step: 'take-down',
    attempt: 1,
    effect: { kind: 'stop-instance', instance: 'i-1' },
  });

test('a node’s replacement lasts from the first intent to take it down until it is verified', () => {
  const entries = [
    takeDown(10, 'a'),
    takeDown(12, 'a'),
    at(30, { kind: 'step-passed', subject: 'a', step: 'prove', says: '' }),
    takeDown(40, 'b'),
  ];
  expect(turnOf(entries, 'a')).toEqual({ from: 10, to: 30 });
  expect(turnOf(entries, 'b')).toBeNull();
});

test('an absence that overlaps the replacement counts in full, and others are reported separately', () => {
  const absences = [
    { from: 0, to: 5 },
    { from: 9, to: 14 },
    { from: 29, to: 33 },
    { from: 50, to: 51 },
  ];
  expect(outOf(absences, { from: 10, to: 30 })).toEqual({ inTurnMs: 9, elsewhereMs: 6 });
});

test('a replacement is listed as its journal entries, each with the time since the node was taken down', () => {
  const entries = [
    at(5, { kind: 'step-passed', subject: 'a', step: 'launch', says: '' }),
    takeDown(10, 'a'),
    takeDown(12, 'b'),
    at(1_510, { kind: 'step-passed', subject: 'a', step: 'prove', says: '' }),
  ];
  expect(turnLines(entries, 'a')).toEqual(['a +0.00 take-down effect-intended', 'a +1.50 prove step-passed']);
  expect(turnLines(entries, 'c')).toEqual([]);
});
