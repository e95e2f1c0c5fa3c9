// The test runner behind `npm test`, `test:unit`, `test:machines`, `test:soak` and `test:release`.
import { writeFile } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { onStopSignals } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { parseCommandLine, usage } from './command-line.js';
import type { Job } from './jobs.js';
import { lanesFor, planQueues, type Request } from './plan.js';
import { runQueue } from './queue.js';
import { runJob } from './run-job.js';
import { formatTimes, type Outcome, progressLine, summary } from './summary.js';
import { findAffectedProjects, listTestFiles, readEnvironment } from './workspace.js';

const root = resolve(import.meta.dirname, '../../..');

const print = (line: string): void => void process.stdout.write(`${line}\n`);

try {
  await main();
} catch (error) {
  process.stderr.write(`${errorMessage(error)}\n`);
  process.exitCode = 2;
}

async function main(): Promise<void> {
  const { request: asked, base, action } = parseCommandLine(process.argv.slice(2));
  if (action === 'help') {
    print(usage);
    return;
  }
  const request: Request = { ...asked, ...(await limitTo(base)) };
  const files = await listTestFiles(root);
  const queues = planQueues(request, files);
  refuseUnmatchedPaths(request, files);
  if (action === 'list') print(queues.flatMap((jobs) => jobs.map(({ name }) => name)).join('\n'));
  else if (await prepareForTests(request.command)) await run(queues);
}

/** Installs the tests' prerequisites. Returns false, with the exit code set, if the host was refused or the tests have run under sudo. */
async function prepareForTests(command: Request['command']): Promise<boolean> {
  if (command === 'quick' || command === 'unit') return true;
  const { prepareHostOrExplain } = await import('@moult/rehearsal/bootstrap');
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
  const affected = await findAffectedProjects(root, base);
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
