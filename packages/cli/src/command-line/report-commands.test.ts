import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportOf } from '@moult/report';
import { printReport, type RunReport } from '@moult/report/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { Command } from 'commander';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { CommandFailed } from '@moult/service';
import { captureOutput } from '../testing/capture-output.js';
import { moultProgram } from './moult-program.js';
import { reportCommands } from './report-commands.js';

let folder: string;
let a: string;
let b: string;

/** The report of a simulated upgrade of three nodes. */
async function upgraded(): Promise<RunReport> {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  await scenario.runOnce(plan);
  const to = { id: 'ami-2', name: 'kv', version: 'v2', digest: null, base: null, sources: [] };
  return reportOf({
    run: 'run-1',
    plan,
    entries: await scenario.world.journal.read(0),
    releaseBefore: 'infra-v1',
    images: { from: null, to },
    terraform: [],
    nodes: [],
    faults: [],
    checks: [],
    traffic: null,
    quorum: null,
    environment: {
      kind: 'upgrade',
      name: 'prod',
      cloud: 'aws',
      region: 'us-east-1',
      profile: null,
      seed: null,
      scenario: null,
      command: 'npx @moult/infra-v2 upgrade',
      machine: 'one',
      tools: [],
    },
  });
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-report-'));
  [a, b] = [join(folder, 'a.json'), join(folder, 'b.json')];
  const report = await upgraded();
  await writeFile(a, printReport(report));
  const { changed } = report;
  const other = { ...changed, image: { ...changed.image, to: { ...changed.image.to, version: 'v3' } } };
  await writeFile(b, printReport({ ...report, changed: other }));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/** Runs a report command, and returns its output and exit code. */
async function runCommand(
  ...args: readonly string[]
): Promise<{ readonly code: number | null; said: string }> {
  let code = 0;
  const program = new Command('report').exitOverride();
  reportCommands(program, (ended) => (code = ended));
  const { stdout } = await captureOutput(() =>
    program.parseAsync([...args], { from: 'user' }).then(() => code),
  );
  return { code, said: stdout };
}

test('open writes the page beside the report and prints its path', async () => {
  const page = join(folder, 'a.html');
  expect(await runCommand('open', a, '--no-browser')).toEqual({ code: 0, said: `${page}\n` });
  expect(await readFile(page, 'utf8')).toContain('prod');
});

test('diff of a report with itself finds no differences and exits with 0', async () => {
  const { code, said } = await runCommand('diff', a, a);
  expect(code).toBe(0);
  expect(said).toMatch(/= cloud +aws us-east-1/);
});

test('diff lists the differences, exits with 2, and writes the page to the given path', async () => {
  const page = join(folder, 'diff.html');
  const { code, said } = await runCommand('diff', a, b, '--html', page);
  expect(code).toBe(2);
  expect(said).toMatch(/v2.*v3/);
  expect(await readFile(page, 'utf8')).toContain('v3');
});

test('a file that is not a report is refused by name', async () => {
  const nothing = join(folder, 'nothing.json');
  await expect(runCommand('open', nothing, '--no-browser')).rejects.toThrow(`${nothing} cannot be read`);
  const empty = join(folder, 'empty.json');
  await writeFile(empty, '{}');
  await expect(runCommand('diff', a, empty)).rejects.toThrow(CommandFailed);
  await expect(runCommand('diff', a, empty)).rejects.toThrow(`${empty} is not a report: `);
});

test('with --json, the differences are data, and the text moves to standard error', async () => {
  const plain = await captureOutput(() => moultProgram(['report', 'diff', a, b], {}));
  const output = await captureOutput(() => moultProgram(['report', 'diff', a, b, '--json'], {}));
  expect(output.stderr).toBe(plain.stdout);
  expect(JSON.parse(output.stdout)).toMatchObject({
    command: 'report diff',
    exitCode: 2,
    data: { differences: [{ b: expect.stringContaining('v3') as string }] },
  });
});
