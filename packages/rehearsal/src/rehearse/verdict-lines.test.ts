import { parseReport, renderHtml } from '@moult/report';
import { printReport } from '@moult/report/internal';
import { beforeAll, expect, test } from 'vitest';
import { buildJudgedResult } from '../test-support/judged-result.js';
import type { JudgedResult } from '../report/result.js';
import { verdictLines } from './verdict-lines.js';

let passed: JudgedResult;

beforeAll(async () => {
  passed = await buildJudgedResult();
});

test('the summary starts with versions, lost writes, write pause and node downtime, and ends with the verdict', () => {
  expect(verdictLines(passed)).toEqual([
    '',
    'kv 1 → 2',
    expect.stringMatching(/^0 of [\d,]+ acknowledged writes lost$/),
    expect.stringMatching(/^longest write pause: 25 ms \(5\.0 s allowed/),
    expect.stringMatching(/^longest time a node was out: \d\.\d s \(kv-\d\)$/),
    'quorum: Moult took down at most 1 of 3 voters at once; 1 leader change, 1 new term',
    'total time: 2 min 5 s',
    'repeat: npm run rehearse',
    'report: /r/report.html',
    'PASSED',
  ]);
});

test('a pass has at most 12 lines, with a log and with several remarks', () => {
  const causes = ['One.', 'Two.', 'Three.'].map((says) => ({ kind: 'undecided', says }) as const);
  const report = { ...passed.report, verdict: { kind: 'passed', causes } } as const;
  const lines = verdictLines({ ...passed, report }, { log: '/r/rehearsal.log' });
  expect(lines.length).toBeLessThanOrEqual(12);
  expect(lines.slice(-2)).toEqual([
    'log:    /r/rehearsal.log',
    'PASSED; one; 2 more not judged, see the report',
  ]);
});

test('verbose adds the phase times and the memory', () => {
  const short = verdictLines(passed);
  expect(verdictLines(passed, { verbose: true }).filter((line) => !short.includes(line))).toEqual([
    '   45.0 s  create infra-v1',
    '   80.0 s  upgrade to infra-v2',
    'memory: at most 256 MiB in this process',
  ]);
});

test('lost writes are not checked if a member could not be read back', async () => {
  const readBack = { kind: 'unreadable', member: 'kv-3', key: 'k1', because: 'no route' } as const;
  expect(verdictLines(await buildJudgedResult({ readBack }))[2]).toMatch(/^lost writes: not checked/);
});

test('a member that answers late while another is down is not counted as taken down', () => {
  const { quorum } = passed.report;
  const from = quorum?.nodes[0]?.out[0]?.from;
  if (quorum === null || from === undefined) throw new Error('no node was out');
  const nodes = quorum.nodes.map((one) =>
    one.node === 'kv-2' ? { ...one, out: [...one.out, { from, to: from + 1_200 }] } : one,
  );
  expect(
    verdictLines({ ...passed, report: { ...passed.report, quorum: { ...quorum, nodes } } })[5],
  ).toContain('at most 1 of 3 voters at once; otherwise late or unavailable: kv-2 for 1.2 s;');
});

test('the summary and the stored report state the rate of a heavy load', async () => {
  const load = { unit: 'writes', aimPerSecond: 2_000, reachedPerSecond: 1_874, lastError: null } as const;
  const result = await buildJudgedResult({ load });
  expect(verdictLines(result)).toContain('heavy load: 1,874 writes/s (the aim was 2,000 writes/s)');
  expect(parseReport(printReport(result.report))).toMatchObject({ report: { load } });
  expect(renderHtml(result.report)).toMatch(/Heavy load<\/dt>\s*<dd><strong>1,874 writes\/s/);
});
