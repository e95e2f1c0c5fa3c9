import { expect, test } from 'vitest';
import { clockText, dateText, dateTimeText, secondsText, spanText } from './time-text.js';

test.each([
  [250, '0.3 s'],
  [3_000, '3 s'],
  [59_000, '59 s'],
  [59_960, '1 min'],
  [90_000, '1 min 30 s'],
  [900_000, '15 min'],
  [754_321, '12 min 34 s'],
  [3_599_600, '1 h'],
  [10_800_000, '3 h'],
  [176_700_000, '49 h 5 min'],
])('%d ms are %s', (ms, text) => {
  expect(spanText(ms)).toBe(text);
});

test('a measured duration always has one decimal', () => {
  expect([0, 940, 12_000, 90_060].map(secondsText)).toEqual(['0.0 s', '0.9 s', '12.0 s', '90.1 s']);
});

test('a timestamp is formatted in UTC', () => {
  const at = Date.parse('2026-01-02T13:04:05.678+01:00');
  expect([dateText(at), clockText(at), dateTimeText(at)]).toEqual([
    '2026-01-02',
    '12:04:05 UTC',
    '2026-01-02 12:04:05 UTC',
  ]);
});
