import { beforeAll, describe, expect, test } from 'vitest';
import { reportOf } from './build/report-of.js';
import { headlineOf } from './headline.js';
import type { RunReport } from './model/report.js';
import type { Check } from './model/verdict.js';
import { exampleParts } from './test-support/example.js';

let report: RunReport;

beforeAll(async () => {
  report = reportOf(await exampleParts());
});

interface Run {
  readonly before: string | null;
  /** One version for each node. */
  readonly after: readonly (string | null)[];
  readonly bases?: readonly [string | null, string | null];
}

/** A run that was planned to reach Consul 1.8.7. */
function consulRun({ before, after, bases = ['debian-11-amd64-x', 'debian-12-amd64-x'] }: Run): RunReport {
  const { plan, nodes, changed } = report;
  const { to } = changed.image;
  return {
    ...report,
    plan: { ...plan, service: 'consul', serviceVersion: '1.8.7' },
    nodes: nodes.map((node, index) => ({ ...node, version: { before, after: after[index] ?? null } })),
    changed: { ...changed, image: { from: { ...to, base: bases[0] }, to: { ...to, base: bases[1] } } },
  };
}

describe('versions', () => {
  const after = ['1.8.7', '1.8.7', '1.8.7'];

  test.each<[string, Run]>([
    ['Consul 1.7.3 → 1.8.7', { before: '1.7.3', after }],
    ['Consul 1.8.7, only the operating system changes (Debian 11 → 12)', { before: '1.8.7', after }],
    ['Consul 1.8.7, version unchanged', { before: '1.8.7', after, bases: ['debian-12-a', 'debian-12-b'] }],
    ['Consul 1.8.7, version unchanged', { before: '1.8.7', after, bases: [null, null] }],
    ['Consul 1.7.3 → 1.7.3 and 1.8.7', { before: '1.7.3', after: ['1.8.7', '1.7.3', '1.7.3'] }],
    ['Consul stays at 1.7.3 (1.8.7 was planned)', { before: '1.7.3', after: ['1.7.3', '1.7.3', '1.7.3'] }],
    ['Consul 1.7.3 → unknown version', { before: '1.7.3', after: [] }],
    ['Consul 1.8.7', { before: null, after }],
    ['Consul', { before: null, after: [] }],
  ])('%s', (title, run) => {
    expect(headlineOf(consulRun(run)).versions).toBe(title);
  });

  test('a halted run claims no change of the operating system', async () => {
    const { stop } = reportOf(await exampleParts({ image: 'bad' }));
    const halted = { ...consulRun({ before: '1.8.7', after }), stop };
    expect(headlineOf(halted).versions).toBe('Consul 1.8.7, version unchanged');
  });
});

describe('lost writes', () => {
  function sentence(readBack: Check['held'] | null, history: Check['held'], acknowledged = 2_957): string {
    if (report.traffic === null) throw new Error('the example has traffic');
    const traffic = { ...report.traffic, writes: { ...report.traffic.writes, acknowledged } };
    const checks: Check[] = [{ name: 'the history is linearizable', held: history, evidence: '' }];
    if (readBack !== null)
      checks.push({ name: 'no acknowledged write was lost', held: readBack, evidence: '' });
    return headlineOf({ ...report, traffic, checks }).lostWrites.sentence;
  }

  test('are zero when every member was read back and the history is linearizable', () => {
    expect(sentence('yes', 'yes')).toBe('0 of 2,957 acknowledged writes lost');
  });

  test.each<[Check['held'] | null, Check['held'], string]>([
    ['no', 'yes', 'check failed'],
    ['undecided', 'yes', 'not checked'],
    [null, 'yes', 'not checked'],
    ['yes', 'no', 'not confirmed'],
    ['yes', 'undecided', 'not confirmed'],
  ])('are not zero with read-back %s and history %s', (readBack, history, value) => {
    expect(sentence(readBack, history)).toContain(`lost writes: ${value} (`);
  });

  test('are not checked without acknowledged writes', () => {
    expect(sentence('yes', 'yes', 0)).toContain('not checked');
    expect(headlineOf({ ...report, traffic: null }).lostWrites.value).toBe('not checked');
  });
});
