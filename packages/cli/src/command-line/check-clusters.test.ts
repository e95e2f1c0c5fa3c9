import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { StatusResult } from '@moult/operator/internal/cluster';
import { CommandFailed } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { checkClusters, type CheckTarget } from './check-clusters.js';
import type { ParsedCommand } from './cluster-commands.js';

const healthy: StatusResult = {
  verdict: 'healthy',
  findings: [],
  situation: 'created',
  run: null,
  nodes: [],
};

/** A number is the exit code with which `status` fails. */
type End = Partial<StatusResult> | 3 | 4 | 130;

function check(options: object, ends: readonly End[] | Error) {
  const toTarget = (end: End, at: number): CheckTarget => ({
    labels: { environment: 'prod', cluster: `kv${String(at)}` },
    readStatus: () =>
      typeof end === 'number'
        ? Promise.reject(CommandFailed.of('busy', end, 'No.'))
        : Promise.resolve({ ...healthy, ...end }),
  });
  const list = () => (ends instanceof Error ? Promise.reject(ends) : Promise.resolve(ends.map(toTarget)));
  return captureOutput(() => checkClusters({ target: 'prod', options } as ParsedCommand, list));
}

async function createFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-metrics-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

test.each<[End[], number]>([
  [[{}], 0],
  [[{}, { verdict: 'warning' }], 2],
  [[{ verdict: 'warning' }, { verdict: 'unknown' }], 1],
  [[4, { verdict: 'critical' }], 3],
  [[3], 1],
  [[4, {}], 1],
  [[130, { verdict: 'critical' }], 130],
])('the check of %j exits with %i', async (ends, code) => {
  expect((await check({ check: true }, ends)).code).toBe(code);
});

test('one file has the findings of all clusters, also of one whose status has failed', async () => {
  const folder = await createFolder();
  const metrics = join(folder, 'prod.prom');
  const status: End = {
    verdict: 'warning',
    findings: [
      { kind: 'slot-filling', severity: 'warning', subject: 'a"\nb', message: 'It fills.', secondsLeft: 60 },
    ],
    nodes: [{ node: 'kv-1', instance: '', version: null, isHealthy: false }],
    certificates: ['1970-01-02', '1970-01-03'].map((expires) => ({ name: 'ca', expires, daysLeft: 0 })),
  };
  const { code, stderr } = await check({ metrics }, [status, 4]);
  expect(code).toBe(4);
  expect(stderr).toContain('warning (slot-filling): It fills.\ncheck: warning');
  const text = await readFile(metrics, 'utf8');
  const now = Number(/^moult_check_timestamp_seconds\S+ (\d+)/m.exec(text)?.[1]);
  const labels = 'environment="prod",cluster="kv0"';
  expect(text.split('\n').filter((line) => /^moult_(?!check_timestamp)/.test(line))).toEqual([
    `moult_check_exit_code{${labels}} 2`,
    'moult_check_exit_code{environment="prod",cluster="kv1"} 1',
    `moult_finding{${labels},kind="slot-filling",severity="warning",subject="a\\"\\nb"} 1`,
    `moult_finding_deadline_timestamp_seconds{${labels},kind="slot-filling",subject="a\\"\\nb"} ${String(now + 60)}`,
    `moult_member_healthy{${labels},node="kv-1"} 0`,
    `moult_certificate_expiry_timestamp_seconds{${labels},name="ca"} 86400`,
  ]);
  expect(await readdir(folder)).toEqual(['prod.prom']);
});

test('a definition that cannot be read is unknown in the file too', async () => {
  const metrics = join(await createFolder(), 'prod.prom');
  const { code, stderr } = await check({ check: true, metrics, cluster: 'kv' }, new Error('a syntax error'));
  expect([code, stderr]).toEqual([1, expect.stringContaining('a syntax error')]);
  expect(await readFile(metrics, 'utf8')).toContain(
    'moult_check_exit_code{environment="prod",cluster="kv"} 1',
  );
});

test('a healthy cluster does not hide a file that cannot be written', async () => {
  const metrics = join(import.meta.filename, 'prod.prom');
  await expect(check({ check: true, metrics }, [{}])).rejects.toMatchObject({ exitCode: 1 });
});
