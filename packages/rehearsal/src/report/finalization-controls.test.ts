import { parseReport } from '@moult/report';
import { printReport } from '@moult/report/internal';
import { expect, test } from 'vitest';
import type { Evidence } from '../checks/evidence.js';
import { verdictOf } from '../test-support/controls.js';
import { lastValues, onEveryMember, simulateEvidence } from '../test-support/material.js';
import { buildRehearsalReport, judgeEvidence } from './rehearsal-report.js';

const seen = await simulateEvidence();
const { record } = seen.watched;
const end = record.schedule.to;

/** The simulated evidence, with a finalization between these times. */
function withFinalization(from: number, to: number): Evidence {
  return { ...seen, finalized: { target: '2', from, to, outcome: 'succeeded' } };
}

test("a finalization under traffic passes, and is in the stored report's timeline", () => {
  const report = buildRehearsalReport(judgeEvidence(withFinalization(end - 2_000, end)), null);
  expect(report.verdict.kind).toBe('passed');
  expect(JSON.stringify(parseReport(printReport(report)))).toContain('"step":"finalize"');
});

test('there is no verdict if the clients and the samples ended before the finalization', () => {
  const { kind, says } = verdictOf(withFinalization(end, end + 60_000));
  expect(kind).toBe('no-verdict');
  expect(says).toContain('the clients stopped');
  expect(says).toContain('scheduled samples');
});

test('a write pause during the finalization fails, and is attributed to it', () => {
  const [from, to] = [end - 7_000, end - 1_000];
  const operations = record.operations.map((one) =>
    one.start >= from && one.start <= to ? { ...one, outcome: 'unknown' as const } : one,
  );
  const { kind, says } = verdictOf({
    ...withFinalization(from - 100, to + 100),
    run: {
      ...seen.run,
      entries: seen.run.entries.map((one) => ({ ...one, at: Math.min(one.at, from - 200) })),
    },
    watched: { ...seen.watched, record: { ...record, operations } },
    readBack: { kind: 'read', members: onEveryMember(lastValues(operations)) },
  });
  expect(kind).toBe('failed');
  expect(says).toMatch(/no write was acknowledged for 6\.\d+ s .*during finalize/);
});
