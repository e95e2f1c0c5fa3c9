import { expect, test } from 'vitest';
import type { CampaignRun } from './outcome.js';
import { type CampaignRow, withCampaignRow } from './table.js';

const story: CampaignRow = {
  service: 'consul',
  scenario: 'upgrade',
  profile: 'fast',
  seed: 1,
  commit: 'abc1234',
};
const run = (changes: Partial<CampaignRun> = {}): CampaignRun => ({
  verdict: 'passed',
  causes: [],
  wholeMs: 170_000,
  upgradeMs: 80_000,
  gapMs: 2_345,
  peakBytes: 314_572_800,
  ...changes,
});
const empty = '# Numbers\n\n<!-- campaign:begin -->\n<!-- campaign:end -->\n\nThe end.\n';

/** Returns the cells of every row of the document's Markdown table. */
function rowsOf(document: string): readonly string[] {
  const lines = document.split('\n').filter((line) => line.startsWith('| '));
  return lines.slice(2).map((line) => line.replaceAll(/ +/g, ' '));
}

test('a scenario adds a row, and the surrounding text is kept', () => {
  const text = withCampaignRow(empty, story, [run()]);
  expect(text.startsWith('# Numbers\n\n<!-- campaign:begin -->\n\n| service | scenario |')).toBe(true);
  expect(rowsOf(text)).toEqual([
    '| consul | upgrade | fast | 1 of 1 passed | 2.3 s | 80.0 s | 170.0 s | 300 MiB | 1 | abc1234 |',
  ]);
  expect(text.endsWith('<!-- campaign:end -->\n\nThe end.\n')).toBe(true);
});

test('a row summarizes all runs: the number passed, the longest write pause, and the median durations', () => {
  const runs = [
    run({ gapMs: 9_000, verdict: 'failed' }),
    run({ wholeMs: 200_000 }),
    run({ wholeMs: 900_000 }),
  ];
  expect(rowsOf(withCampaignRow(empty, story, runs))).toEqual([
    '| consul | upgrade | fast | 2 of 3 passed | 9.0 s | 80.0 s | 200.0 s | 300 MiB | 1 to 3 | abc1234 |',
  ]);
});

test('measuring a scenario again replaces its row and keeps the others', () => {
  const others = [{ ...story, service: 'etcd' }, { ...story, profile: 'ec2' }, story];
  const before = others.reduce(
    (text, one) => withCampaignRow(text, one, [run({ verdict: 'failed' })]),
    empty,
  );
  const after = withCampaignRow(before, { ...story, commit: 'def5678' }, [run()]);
  expect(rowsOf(after).map((row) => row.replace(/ passed.* \| (?=\w+ \|$)/, ' '))).toEqual([
    '| consul | upgrade | ec2 | 0 of 1 abc1234 |',
    '| consul | upgrade | fast | 1 of 1 def5678 |',
    '| etcd | upgrade | fast | 0 of 1 abc1234 |',
  ]);
  expect(withCampaignRow(after, { ...story, commit: 'def5678' }, [run()])).toBe(after);
});

test('unknown figures are not shown as zero', () => {
  const died = run({ verdict: 'ended without a report', wholeMs: null, peakBytes: null, gapMs: null });
  expect(rowsOf(withCampaignRow(empty, story, [died]))[0]).toContain(
    '| 0 of 1 passed | - | 80.0 s | - | - |',
  );
});

test('a document without the table markers is refused', () => {
  expect(() => withCampaignRow('# Numbers\n', story, [run()])).toThrow('lacks the markers');
});
