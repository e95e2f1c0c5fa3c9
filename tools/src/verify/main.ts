// The test runner behind `npm test`, `test:unit`, `test:machines` and `test:soak`.
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { onStopSignals } from '@moult/aws';
import { prepareHostOrExplain } from '@moult/rehearsal/bootstrap';
import { errorMessage } from '@moult/rolling-upgrade';
import { z } from 'zod';
import type { Job } from './jobs.js';
import { lanesFor, partsOf, planQueues, type Request } from './plan.js';
import { runQueue } from './queue.js';
import { runJob } from './run-job.js';
import { formatTimes, type Outcome, progressLine, summary } from './summary.js';
import { affectedProjects, listTestFiles, readEnvironment } from './workspace.js';

const root = resolve(import.meta.dirname, '../../..');

const usage = `Usage: npm test | npm run test:unit | test:machines | test:soak [-- OPTIONS] [PATH...]

  PATH          only test files whose path from the repository root starts with PATH
  --base REF    only projects affected since REF; npm test also runs their machine tests
  --part NAME   only this part of the machine tests or the soak (repeatable); npm test also runs it
  --whole       npm test also runs all machine tests
  --list        print the jobs and run nothing
`;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

try {
  await main();
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 2;
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      base: { type: 'string' },
      part: { type: 'string', multiple: true, default: [] },
      whole: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) {
    print(usage);
    return;
  }
  const [first, ...paths] = positionals;
  const command = z.enum(['unit', 'check', 'machines', 'soak']).parse(first);
  const known = Object.keys(partsOf(command));
  const unknown = values.part.find((part) => !known.includes(part));
  if (unknown !== undefined)
    throw new Error(`--part ${unknown}: the parts are ${known.join(', ') || 'none'}.`);
  const addsAllParts = values.whole || (values.base !== undefined && values.part.length === 0);
  const parts = command === 'check' && addsAllParts ? known : values.part;
  const request: Request = { command, parts, paths, ...(await limitTo(values.base)) };
  const files = await listTestFiles(root);
  const queues = planQueues(request, files);
  refuseUnmatchedPaths(request, files);
  if (values.list) print(queues.flatMap((jobs) => jobs.map(({ name }) => name)).join('\n'));
  else if (await prepareForTests(command)) await run(queues);
}

/** Installs the tests' prerequisites. Returns false, with the exit code set, if the host was refused or the tests have run under sudo. */
async function prepareForTests(command: Request['command']): Promise<boolean> {
  if (command === 'unit') return true;
  process.exitCode = await prepareHostOrExplain({
    purpose: 'tests',
    command: command === 'check' ? 'npm test --' : `npm run test:${command} --`,
    args: process.argv.slice(3),
    program: [import.meta.filename, command],
    verbose: true,
  });
  return process.exitCode === undefined;
}

async function limitTo(base: string | undefined): Promise<Pick<Request, 'affected'>> {
  if (base === undefined) return {};
  const affected = await affectedProjects(root, base);
  print(`Affected since ${base}: ${affected.join(', ') || 'no project'}`);
  return { affected };
}

/** A mistyped path must not look like a green run. */
function refuseUnmatchedPaths({ command, parts, paths }: Request, files: readonly string[]): void {
  for (const path of paths) {
    const jobs = planQueues({ command, parts, paths: [path] }, files).flat();
    if (jobs.every(({ kind }) => kind === 'command'))
      throw new Error(`${path}: no test of this command has a path that starts with it.`);
  }
}

async function run(queues: readonly (readonly Job[])[]): Promise<void> {
  const env = await readEnvironment(root);
  const stop = new AbortController();
  onStopSignals(() => stop.abort());
  const outcomes: Outcome[] = [];
  const runAndPrint = async (job: Job): Promise<void> => {
    const outcome = stop.signal.aborted ? undefined : await runJob(job, root, env, stop.signal);
    if (outcome === undefined || stop.signal.aborted) return;
    outcomes.push(outcome);
    print(progressLine(outcome));
  };
  for (const jobs of queues) {
    if (jobs.length === 0 || stop.signal.aborted) continue;
    const lanes = lanesFor(jobs, availableParallelism());
    print(`Running ${jobs.length} jobs, ${lanes} at a time. Their logs are in test-output.`);
    await runQueue(jobs, lanes, runAndPrint);
  }
  if (outcomes.length > 0) await writeFile(resolve(root, 'test-output/times.tsv'), formatTimes(outcomes));
  print(summary(outcomes));
  if (stop.signal.aborted)
    print(`Interrupted: ${queues.flat().length - outcomes.length} jobs did not finish.`);
  const failed = outcomes.some(({ tally }) => tally.failed > 0);
  process.exitCode = stop.signal.aborted ? 130 : Number(failed);
}
