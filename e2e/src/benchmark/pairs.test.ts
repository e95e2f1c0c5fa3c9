import { expect, test } from 'vitest';
import { formatPairs } from './pairs.js';

test('each work has one row, whose ratio compares the halves of each pair', () => {
  const lines = formatPairs([
    { work: 'canary', ms: 2_000, baselineMs: 1_000 },
    { work: 'upgrade', ms: 30_000, baselineMs: 20_000 },
    { work: 'canary', ms: 3_000, baselineMs: 6_000 },
    { work: 'canary', ms: 9_000, baselineMs: 3_000 },
  ]);
  expect(lines.slice(2)).toEqual([
    '| canary | 3 | 3.0 s | 3.0 s | 2.00 × |',
    '| upgrade | 1 | 30.0 s | 20.0 s | 1.50 × |',
  ]);
});
