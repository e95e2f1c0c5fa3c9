import { expect, test } from 'vitest';
import { type Measurement, table } from './rows.js';

const measured = (procedure: Measurement['procedure'], wallMs: number, ...outMs: number[]): Measurement => ({
  procedure,
  latency: 'fast',
  wallMs,
  workMs: wallMs + 10_000,
  outMs,
  writeGapMs: wallMs / 10,
});

test('the table has medians over the nodes of all upgrades, and each one’s ratio to the manual baseline', () => {
  const lines = table([
    measured('by-hand', 20_000, 1_000, 1_000, 1_000),
    measured('swap', 30_000, 2_000, 1_000, 3_000),
    measured('terraform', 200_000, 50_000, 70_000, 60_000),
    measured('swap', 40_000, 9_000, 2_000, 2_000),
  ]);
  expect(lines.slice(2)).toEqual([
    '| fast | by-hand | 1 | 1.0 s | 1.0 s | 2.0 s | 20.0 s | 1.0 × | 30.0 s | 1.0 × |',
    '| fast | swap | 2 | 2.0 s | 9.0 s | 4.0 s | 35.0 s | 2.0 × | 45.0 s | 1.5 × |',
    '| fast | terraform | 1 | 60.0 s | 70.0 s | 20.0 s | 200.0 s | 60.0 × | 210.0 s | 7.0 × |',
  ]);
});
