import type { Writes } from '@moult/consul-probe/internal';
import { expect, test } from 'vitest';
import { retryingWriter } from './write-probe.js';
import { lineOnChange, writesSummaryLine, type ReportedWrites } from './writes-line.js';

const writes = (acknowledged: number, sinceMs: number, longestGapMs = sinceMs): Writes => ({
  kind: 'tried',
  acknowledged,
  failed: 1,
  lastMs: 12,
  longestGapMs,
  sinceMs,
});

test('a gap in the writes is reported once when it grows long, and again when it ends', () => {
  const seen = [writes(0, 400), writes(1, 10), writes(2, 20), writes(2, 2_600), writes(2, 3_100)];
  let said: ReportedWrites = 'nothing';
  const lines = [...seen, writes(3, 5, 11_500), writes(4, 5, 11_500)].map((one) => {
    const told = lineOnChange(said, one, { gapMs: 3_400 });
    said = told.said;
    return told.line?.trim() ?? null;
  });
  expect(lines).toEqual([
    null,
    'writes are accepted',
    null,
    'no write was accepted for 2.6 s',
    null,
    'writes are accepted again, after 3.4 s at most',
    null,
  ]);
});

test('a cluster that never accepted a write is reported', () => {
  expect(lineOnChange('nothing', writes(0, 2_600), { gapMs: 2_600 }).line?.trim()).toBe(
    'no write was accepted for 2.6 s',
  );
});

test('the summary has the longest time without a write', () => {
  expect(writesSummaryLine(writes(40, 10, 3_400))).toBe(
    'writes during the run: 40 accepted, 1 failed, longest gap 3.4 s',
  );
  expect(writesSummaryLine({ kind: 'not-tried' })).toBeNull();
  expect(writesSummaryLine(writes(0, 0))).toBeNull();
  expect(writesSummaryLine(writes(0, 2_000))).toContain('0 accepted, 1 failed');
});

test('a member is looked up once, and again after a failure', async () => {
  let [finds, fails] = [0, false];
  const client = retryingWriter('a', () => {
    finds += 1;
    const write = () => (fails ? Promise.reject(new Error('gone')) : Promise.resolve());
    return Promise.resolve({ write, delete: () => Promise.resolve() });
  });
  const write = () => client.writeKey({ key: 'k', value: 'v' });
  await write();
  await write();
  expect(finds).toBe(1);
  fails = true;
  await expect(write()).rejects.toThrow('gone');
  fails = false;
  await write();
  expect(finds).toBe(2);
});
