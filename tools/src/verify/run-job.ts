import { mkdir, open, readFile, rm } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { execa, type Result } from 'execa';
import { glob } from 'tinyglobby';
import { measureCpuTime, parseCpuSeconds } from './cpu-time.js';
import type { Job } from './jobs.js';
import type { Outcome } from './summary.js';
import { failuresOf, gist, jobTally, tallyOf, timesOf } from './tally.js';

/** The timeout of a job (ms), so that a run with a hanging job still reports a result. The longest campaign takes about an hour. */
const deadlineMs = 3 * 3_600_000;

/** Runs a job in the repository at `root`, with its output in a file under `test-output`. A failed command is an outcome, not an error. */
export async function runJob(
  job: Job,
  root: string,
  env: NodeJS.ProcessEnv,
  signal?: AbortSignal,
): Promise<Outcome> {
  const stem = join(root, 'test-output', job.name.replaceAll(' ', '-'));
  const [log, results] = [`${stem}.log`, `${stem}.json`];
  await mkdir(dirname(stem), { recursive: true });
  // The results of an earlier run must not count for a command that crashes before it writes its own.
  await rm(results, { force: true });
  if (job.outputs !== undefined) await rm(join(root, job.outputs), { recursive: true, force: true });
  const isVitest = job.kind === 'file' || job.kind === 'files';
  const reporters = ['--no-color', '--reporter=verbose', '--reporter=json', `--outputFile.json=${results}`];
  const [program, ...args] = measureCpuTime(job.command);
  const output = await open(log, 'w');
  const started = Date.now();
  const command = await execa(program, isVitest ? [...args, ...reporters] : args, {
    cwd: join(root, job.folder ?? '.'),
    env: { ...env, ...job.env },
    preferLocal: true,
    localDir: root,
    // execa's types know only descriptors up to 9; any descriptor works.
    stdio: ['ignore', output.fd as 1, output.fd as 2, 'pipe'],
    // Killing the shell would leave its command running.
    forceKillAfterDelay: false,
    reject: false,
    timeout: deadlineMs,
    ...(signal === undefined ? {} : { cancelSignal: signal }),
  }).finally(() => output.close());
  const ended = Date.now();
  const reports = isVitest ? [await readFile(results, 'utf8').catch(() => '')] : await readReports(job, root);
  const tally = jobTally(!command.failed, job.kind === 'command' ? undefined : reports.map(tallyOf));
  const failures = reports
    .flatMap(failuresOf)
    .map((failure) => ({ ...failure, file: relative(root, failure.file) }));
  if (tally.failed > 0 && failures.length === 0) {
    const why = gist(`${await readFile(log, 'utf8')}\n${describeEnd(command)}`);
    failures.push({ name: 'the command failed', file: job.name, why });
  }
  const files =
    job.kind === 'file'
      ? [{ file: job.name, seconds: (ended - started) / 1000 }]
      : reports.flatMap(timesOf).map(({ file, seconds }) => ({ file: relative(root, file), seconds }));
  return {
    name: job.name,
    stage: job.stage,
    log: relative(root, log),
    started,
    ended,
    cpuSeconds: parseCpuSeconds(command.stdio[3]),
    tally,
    failures,
    files,
  };
}

async function readReports({ outputs }: Job, root: string): Promise<readonly string[]> {
  if (outputs === undefined) return [];
  const files = await glob(`${outputs}/**/results.json`, { cwd: root, absolute: true });
  return Promise.all(files.map((file) => readFile(file, 'utf8')));
}

function describeEnd({
  timedOut,
  exitCode,
  signal,
}: Pick<Result, 'timedOut' | 'exitCode' | 'signal'>): string {
  if (timedOut) return 'The command timed out.';
  return exitCode === 0 ? 'No test ran.' : `The command ended with ${exitCode ?? signal ?? 'an error'}.`;
}
