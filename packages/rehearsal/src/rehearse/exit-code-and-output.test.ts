import type { Operation } from '@moult/history-checker/internal';
import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { forced, buildJudgedResult } from '../test-support/judged-result.js';
import { simulateEvidence } from '../test-support/material.js';
import { outcomeSchema, type RehearsalOutcome } from '../report/outcome-schema.js';
import { type Output, outputOf, refusalOutput } from './exit-code-and-output.js';
import type { RehearsalResult } from '../report/result.js';

const again = 'npm run rehearse -- --seed 7';
const left = { kind: 'nothing' } as const;

const said = (result: RehearsalResult, json = true): Output => outputOf(result, { json, again });

/** Parses the JSON output. All fields are compared, because the schema would ignore an undocumented one. */
function read({ out }: Output): RehearsalOutcome {
  const printed: unknown = JSON.parse(out);
  const outcome = outcomeSchema.parse(printed);
  expect(outcome).toEqual(printed);
  return outcome;
}

test('a pass exits with 0, ends with the verdict, and has its figures in the JSON', async () => {
  const green = said(await buildJudgedResult());
  expect(green.code).toBe(0);
  expect(green.err.at(-1)).toBe('PASSED');
  expect(read(green)).toMatchObject({ outcome: 'told', verdict: { kind: 'passed', causes: [] }, left });
});

test('a pass with an undecided write pause exits with 0, and the last line gives the reason and figures', async () => {
  const { watched } = await simulateEvidence();
  const { from, to } = watched.record.schedule;
  const middle = (from + to) / 2;
  // The pause is just above its limit of 5 s. A longer one would also leave too few of this short run's writes answered.
  const operations = watched.record.operations.map((one): Operation => {
    const isLost = one.kind === 'write' && (one.end ?? 0) > middle && (one.end ?? 0) < middle + 5_005;
    return isLost ? { ...one, outcome: 'unknown' } : one;
  });
  const waits = [{ who: 'kv-1', from: middle, to: middle + 5_005, ms: 3_000 }];
  const host = { ...watched.host, waits };
  const slow = { ...watched, record: { ...watched.record, operations }, host };
  const passed = said(await buildJudgedResult({ watched: slow, leadership: 'disturbed' }));
  expect(passed.code).toBe(0);
  expect(passed.err.at(-1)).toMatch(
    /^PASSED; this host was too busy to judge the outage: no write was acknowledged for 5\.0\d s .*\(kv-1 3\.00 s\)$/,
  );
  expect(read(passed)).toMatchObject({ outcome: 'told', verdict: { kind: 'passed' } });
});

test('a failure and a missing verdict exit with 1, and print their causes above the last line', async () => {
  const red = said(await buildJudgedResult(forced));
  expect(red.code).toBe(1);
  expect(red.err.slice(-2)).toEqual([
    expect.stringContaining('Check failed: no volume was detached by force'),
    'FAILED',
  ]);
  expect(read(red)).toMatchObject({ outcome: 'told', verdict: { kind: 'failed' } });

  const open = { kind: 'unreadable', member: 'kv-3', key: 'k1', because: 'no route' } as const;
  const undecided = said(await buildJudgedResult({ readBack: open }));
  expect([undecided.code, undecided.err.at(-1)]).toEqual([1, 'NO VERDICT']);
});

test('an interrupted rehearsal exits with 130, and gives the command that repeats it', () => {
  const stopped = said({ kind: 'stopped', left });
  expect(stopped.code).toBe(130);
  expect(stopped.err).toEqual([
    expect.stringMatching(/^rehearsal: interrupted; no leftover resources/),
    'reason: interrupted',
  ]);
  expect(read(stopped)).toMatchObject({ outcome: 'stopped', next: again, left });
});

test('a scenario that could not run exits with 1, with its error and next step in text and JSON', () => {
  const error = CommandFailed.of(
    'authentication-failed',
    1,
    'Authentication with AWS failed: expired.',
    'aws sts get-caller-identity',
  );
  const failed = said({ kind: 'failed', error, left });
  expect(failed.code).toBe(1);
  expect(failed.err.slice(0, 3)).toEqual([
    `rehearsal: ${error.message}`,
    'reason: authentication-failed',
    `next: ${error.next ?? ''}`,
  ]);
  expect(read(failed)).toEqual({ outcome: 'failed', error: error.message, next: error.next, left });
  expect(read(said({ kind: 'failed', error: 'what?', left }))).toMatchObject({ error: 'what?', next: null });
});

test('standard output has JSON only on request, and never has messages', async () => {
  const results = [
    await buildJudgedResult(),
    { kind: 'stopped', left },
    { kind: 'failed', error: new Error('no'), left },
  ] as const;
  expect(results.map((result) => said(result, false).out)).toEqual(['', '', '']);
  expect(refusalOutput(['--nodes must be 3 or 5'], false).out).toBe('');
  expect(read(refusalOutput(['--nodes must be 3 or 5'], true))).toMatchObject({ outcome: 'failed', left });
});
