import { type Failure, sum, type Tally } from './tally.js';

/** The result of one job. */
export interface Outcome {
  readonly name: string;
  readonly stage: string;
  /** The file with the job's complete output. */
  readonly log: string;
  /** Milliseconds since 1970. */
  readonly started: number;
  readonly ended: number;
  /** User and system time of the command and its child processes, without processes in containers. */
  readonly cpuSeconds: number;
  readonly tally: Tally;
  readonly failures: readonly Failure[];
  readonly files: readonly { readonly file: string; readonly seconds: number }[];
}

/** How many of its slowest files each stage lists. */
const slowestFiles = 5;

const markOf = ({ failed }: Tally): string => (failed > 0 ? '✗' : '✓');
const countsOf = ({ passed, failed }: Tally): string => `${passed} passed, ${failed} failed`;

/** The line that is printed when a job ends. */
export function progressLine({ name, started, ended, cpuSeconds, tally, log }: Outcome): string {
  const seconds = ((ended - started) / 1000).toFixed(0).padStart(5);
  const cpu = cpuSeconds.toFixed(0).padStart(5);
  return `${markOf(tally)} ${seconds} s ${cpu} s CPU  ${name}${tally.failed > 0 ? `  (see ${log})` : ''}`;
}

/** The end of a run: failures, each stage with its minutes and slowest files, and last the line `N passed, N failed`. */
export function summary(outcomes: readonly Outcome[]): string {
  const failures = outcomes.flatMap(({ failures: all, log }) =>
    all.map(({ file, name, why }) => `✗ ${file}: ${name} (see ${log})\n${why.replaceAll(/^/gmu, '    ')}\n`),
  );
  const names = [...new Set(outcomes.map(({ stage }) => stage))];
  const width = Math.max(0, ...names.map((name) => name.length));
  const stages = names.flatMap((name) => {
    const jobs = outcomes.filter(({ stage }) => stage === name);
    const tally = sum(jobs.map((job) => job.tally));
    const slowest = jobs
      .flatMap(({ files }) => files)
      .toSorted((one, other) => other.seconds - one.seconds)
      .slice(0, slowestFiles);
    return [
      `${markOf(tally)} ${name.padEnd(width)}  ${minutesOf(jobs).padStart(5)} min ${sumCpuMinutes(jobs).padStart(5)} min CPU  ${countsOf(tally)}`,
      ...slowest.map(({ file, seconds }) => `    ${seconds.toFixed(0).padStart(5)} s  ${file}`),
    ];
  });
  const total = `${minutesOf(outcomes)} min in total, and ${sumCpuMinutes(outcomes)} min of CPU time; stages run in parallel`;
  return ['', ...failures, ...stages, '', total, countsOf(sum(outcomes.map(({ tally }) => tally)))].join(
    '\n',
  );
}

/** Elapsed time from the first start to the last end. */
function minutesOf(jobs: readonly Outcome[]): string {
  const elapsed =
    Math.max(...jobs.map(({ ended }) => ended)) - Math.min(...jobs.map(({ started }) => started));
  return (Math.max(0, elapsed) / 60_000).toFixed(1);
}

function sumCpuMinutes(jobs: readonly Outcome[]): string {
  return (jobs.reduce((total, { cpuSeconds }) => total + cpuSeconds, 0) / 60).toFixed(1);
}

/** The elapsed time and the CPU time of every job as tab-separated values, the most expensive job first. */
export function formatTimes(outcomes: readonly Outcome[]): string {
  const rows = outcomes
    .toSorted((one, other) => other.cpuSeconds - one.cpuSeconds)
    .map(
      ({ name, started, ended, cpuSeconds }) =>
        `${name}\t${((ended - started) / 1000).toFixed(1)}\t${cpuSeconds.toFixed(1)}\n`,
    );
  return `job\tseconds\tCPU seconds\n${rows.join('')}`;
}
