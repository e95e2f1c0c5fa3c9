import { expect, test } from 'vitest';
import type { CampaignRun } from './outcome.js';
import { formatCampaign } from './table.js';

const story = { service: 'consul', scenario: 'upgrade', profile: 'fast', seed: 1 };
const run = (changes: Partial<CampaignRun> = {}): CampaignRun => ({
  verdict: 'passed',
  causes: [],
  wholeMs: 170_000,
  upgradeMs: 80_000,
  gapMs: 2_345,
  peakBytes: 314_572_800,
  ...changes,
});

/** Returns the row of the table for these runs, without its padding. */
function formatRow(runs: readonly CampaignRun[]): string | undefined {
  return formatCampaign([{ ...story, runs }])
    .split('\n')[2]
    ?.replaceAll(/ +/g, ' ');
}

test('a row summarizes all runs: the number passed, the longest write pause, and the median durations', () => {
  const runs = [
    run({ gapMs: 9_000, verdict: 'failed' }),
    run({ wholeMs: 200_000 }),
    run({ wholeMs: 900_000 }),
  ];
  expect(formatRow(runs)).toBe(
    '| consul | upgrade | fast | 2 of 3 passed | 9.0 s | 80.0 s | 200.0 s | 300 MiB | 1 to 3 |',
  );
});

test('unknown figures are not shown as zero', () => {
  const died = run({ verdict: 'ended without a report', wholeMs: null, peakBytes: null, gapMs: null });
  expect(formatRow([died])).toContain('| 0 of 1 passed | - | 80.0 s | - | - |');
});
