// @module-tag programs
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseCpuSeconds } from './cpu-time.js';
import type { Job } from './jobs.js';
import { runJob } from './run-job.js';
import { formatTimes, progressLine, summary } from './summary.js';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'moult-job-'));
});
afterEach(() => rm(root, { recursive: true }));

const run = (kind: Job['kind'], script: string, signal?: AbortSignal) =>
  runJob({ name: 'job', stage: 'stage', kind, command: ['sh', '-c', script] }, root, process.env, signal);

const twoPassed = JSON.stringify({ numPassedTests: 2, numFailedTests: 0, testResults: [] });

test('a failed command counts as a failure, and the summary quotes its output', async () => {
  const outcome = await run('command', 'echo "a.ts: unused" | tr a b; exit 3');
  expect(await readFile(join(root, outcome.log), 'utf8')).toBe('b.ts: unused\n');
  expect(summary([outcome])).toContain('b.ts: unused');
  expect(summary([outcome]).split('\n').at(-1)).toBe('0 passed, 1 failed');
});

test('tests are counted from the results file, but a crash after them still fails', async () => {
  const write = `echo '${twoPassed}' > test-output/job.json`;
  expect((await run('file', write)).tally).toEqual({ passed: 2, failed: 0 });
  expect((await run('file', `${write}; exit 1`)).tally).toEqual({ passed: 2, failed: 1 });
});

test('the results of an earlier run do not count', async () => {
  await mkdir(join(root, 'test-output'));
  await writeFile(join(root, 'test-output/job.json'), twoPassed);
  expect((await run('file', 'true')).tally).toEqual({ passed: 0, failed: 1 });
});

test('the summary gives the elapsed minutes of a stage and its five slowest files', () => {
  const outcomes = [10, 60, 20, 50, 30, 40].map((seconds, at) => ({
    name: `file-${seconds}`,
    stage: 'machine tests',
    log: '',
    started: at * 10_000,
    ended: at * 10_000 + seconds * 1000,
    cpuSeconds: seconds * 2,
    tally: { passed: 2, failed: 0 },
    failures: [],
    files: [{ file: `file-${seconds}`, seconds }],
  }));
  const text = summary(outcomes);
  expect(text).toMatch(/✓ machine tests +1\.5 min +7\.0 min CPU {2}12 passed, 0 failed/);
  expect(outcomes.map(progressLine)[0]).toBe('✓    10 s    20 s CPU  file-10');
  expect(formatTimes(outcomes).split('\n')[1]).toBe('file-60\t60.0\t120.0');
  expect(text.match(/file-\d+/g)).toEqual(['file-60', 'file-50', 'file-40', 'file-30', 'file-20']);
});

test('the CPU time of a job includes its child processes, but no waiting', async () => {
  const busy = await run('command', 'node -e "while (process.cpuUsage().user < 300_000);"; exit 1');
  expect(busy.cpuSeconds).toBeGreaterThan(0.25);
  expect((await run('command', 'sleep 0.5')).cpuSeconds).toBeLessThan(0.25);
});

test.each([
  ['dash', '0m0.000000s 0m0.000000s\n2m1.250000s 0m0.250000s'],
  ['bash with a decimal comma', '0m0,000s 0m0,000s\n2m1,250s 0m0,250s'],
])('the CPU time is read from %s', (_, output) => {
  expect(parseCpuSeconds(output)).toBe(121.5);
});

test('a cancelled job gets SIGTERM, and is killed if it keeps running', async () => {
  const stop = new AbortController();
  const script = 'trap "echo terminated" TERM; echo $$; while sleep 0.1; do :; done';
  const running = run('command', script, stop.signal);
  const readLog = (): Promise<string> => readFile(join(root, 'test-output/job.log'), 'utf8');
  await expect.poll(readLog).toMatch(/^\d+\n/);
  stop.abort();
  expect((await running).tally.failed).toBe(1);
  const log = await readLog();
  expect(log).toContain('terminated');
  expect(() => process.kill(Number.parseInt(log, 10), 0)).toThrow('ESRCH');
});

test('the results of all projects are added up, without those of an earlier run', async () => {
  const runProjects = (names: string) => {
    const script = `for name in $NAMES; do mkdir -p out/$name; echo '${twoPassed}' > out/$name/results.json; done`;
    const job: Job = {
      name: 'job',
      stage: 'stage',
      kind: 'projects',
      outputs: 'out',
      env: { NAMES: names },
      command: ['sh', '-c', script],
    };
    return runJob(job, root, process.env);
  };
  expect((await runProjects('tools packages/a')).tally).toEqual({ passed: 4, failed: 0 });
  expect((await runProjects('')).tally).toEqual({ passed: 0, failed: 1 });
});
