import { isAcknowledgedWrite, type Operation } from '@moult/history-checker/internal';
import { parseReport, renderHtml } from '@moult/report';
import { headlineOf, printReport, type RunReport } from '@moult/report/internal';
import { expect, test } from 'vitest';
import type { Evidence } from '../checks/evidence.js';
import { verdictOf } from '../test-support/controls.js';
import { onEveryMember, simulateEvidence } from '../test-support/material.js';
import type { QuorumSample } from '../traffic/sampler.js';
import { buildRehearsalReport, judgeEvidence } from './rehearsal-report.js';

const simulated = await simulateEvidence();
const sampling = { everyMs: 1_000, deadlineMs: 4_000 };
const scripts = { write: '', list: '', listFrom: 'member', port: 7000 } as const;
const scriptStatus = 'workload.write kept running; last output: no route';
const writes = simulated.watched.record.operations
  .filter(isAcknowledgedWrite)
  .map((one, index) => ({ ...one, key: `p-${String(index)}` }));

/** Every tenth round of the simulated samples, without terms. */
const samples = simulated.watched.samples
  .filter((_, index) => Math.floor(index / 3) % 10 === 0)
  .map((sample): QuorumSample => {
    if (sample.answer.kind !== 'answered') return sample;
    const { term: _, ...answer } = sample.answer;
    return { ...sample, answer };
  });

/** The evidence of a described service, whose script has sent these keys. Every member lists the acknowledged ones. */
function buildEvidence(operations: readonly Operation[] = writes): Evidence {
  const stored = new Map(operations.filter(isAcknowledgedWrite).map(({ key }) => [key, 'stored']));
  const record = { ...simulated.watched.record, operations, groups: new Map(), scriptStatus };
  return {
    ...simulated,
    scripted: { sampling, scripts },
    watched: { ...simulated.watched, record, samples },
    readBack: { kind: 'read', members: onEveryMember(stored) },
  };
}

function buildReport(evidence: Evidence): RunReport {
  return buildRehearsalReport(judgeEvidence(evidence), { kind: 'nothing' });
}

test('a described service passes with slow samples, and its report invents no terms', () => {
  const report = buildReport(buildEvidence());
  expect(report.verdict).toEqual({ kind: 'passed', causes: [] });
  expect(headlineOf(report).lostWrites).toMatchObject({ kind: 'none', note: 'read back by workload.list' });
  expect(report.quorum).toMatchObject({ everyMs: 1_000, leaderChanges: 1 });
  expect(renderHtml(report)).not.toMatch(/new term\b|new terms\b|term 0/);
  expect(parseReport(printReport(report)).kind).toBe('report');
});

test('one acknowledged key that one member lacks fails', () => {
  const evidence = buildEvidence();
  if (evidence.readBack.kind !== 'read') throw new Error('the keys were listed');
  const held = new Map(evidence.readBack.members.get('kv-2'));
  held.delete('p-17');
  const members = new Map(evidence.readBack.members).set('kv-2', held);
  const { kind, says } = verdictOf({ ...evidence, readBack: { kind: 'read', members } });
  expect(kind).toBe('failed');
  expect(says).toMatch(/kv-2 lacks 1 of \d+ acknowledged keys, starting with p-17/);
});

test('a missing key that was never acknowledged is not lost', () => {
  const operations = writes.map((one, index): Operation =>
    index === 17 ? { ...one, outcome: 'unknown' } : one,
  );
  expect(verdictOf(buildEvidence(operations)).kind).toBe('passed');
});

test('a rehearsal in which no key was acknowledged fails, and quotes the script', () => {
  const { kind, says } = verdictOf(buildEvidence(writes.map((one) => ({ ...one, outcome: 'unknown' }))));
  expect(kind).toBe('failed');
  expect(says).toMatch(/Check failed: workload\.write had keys acknowledged .*no route/);
});

test('a long write pause fails, and quotes the script', () => {
  const operations = writes.map((one, index): Operation =>
    index > 10 && index < 300 ? { ...one, outcome: 'unknown' } : one,
  );
  const { kind, says } = verdictOf(buildEvidence(operations));
  expect(kind).toBe('failed');
  expect(says).toMatch(/no write was acknowledged for .*no route/);
});

test('a list that failed prevents a pass', () => {
  const readBack = { kind: 'unreadable', member: 'kv-3', key: '', because: 'workload.list exited' } as const;
  const { kind, says } = verdictOf({ ...buildEvidence(), readBack });
  expect([kind, says]).toEqual(['no-verdict', expect.stringContaining('workload.list exited')]);
});

test('slow samples still show a member that was out while another was taken down', () => {
  const evidence = buildEvidence();
  const silent = { kind: 'silent', because: 'away' } as const;
  const changed = samples.map((one) => (one.node === 'kv-1' ? { ...one, answer: silent } : one));
  const { kind, says } = verdictOf({ ...evidence, watched: { ...evidence.watched, samples: changed } });
  expect([kind, says]).toEqual(['failed', expect.stringContaining('while kv-1 was out')]);
});

test('without a workload, there is no verdict, and lost writes are reported as not checked', () => {
  const report = buildReport({ ...buildEvidence([]), scripted: { sampling } });
  expect(report.verdict.kind).toBe('no-verdict');
  expect(report.verdict.causes[0]?.says).toContain('lost writes were not checked');
  expect(headlineOf(report).lostWrites.value).toBe('not checked');
  expect(renderHtml(report)).toContain('lost writes were not checked');
});
