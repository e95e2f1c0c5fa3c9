import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type PollResult, poll } from '@moult/aws/internal';
import type { ClusterSession } from '@moult/operator/internal';
import { parseReport } from '@moult/report';
import type { Check, ParsedReport } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { prng } from '@moult/rolling-upgrade/simulator';
import { execa } from 'execa';
import { sourcesEnvironment } from '../cloud/started-with.js';
import { nodeArgumentsFor } from '../cloud/workspace.js';
import { encodeOrder } from './runner-order.js';
import { RunFollower } from '../watch/journal.js';
import type { CommandEnd } from './command-end.js';
import { abortOnExit, followMs, followUntilExit, stalledMs } from './follow-runner.js';
import { type ScenarioResult, runOf, type Scenario, type ScenarioContext } from './scenario.js';
import { provedCheck } from './upgrade.js';
import { rehearsals } from '../service/built-in.js';

/** The steps of the first node's replacement at which the upgrade process may be killed. The random seed chooses one. */
const killSteps = [
  'launch',
  'save-snapshot',
  'take-down',
  'detach-volume',
  'move-address',
  'snapshot-volume',
  'attach-volume',
  'mount-volume',
  'start-service',
  'prove',
];

/** The scenario in which the upgrade process is killed, and the same command is run again. */
export const crashRunner: Scenario = {
  name: 'crash-runner',
  nodes: 3,
  strategy: 'swap',
  where: 'anywhere',
  expected: 'done',
  says: 'the upgrade is killed with SIGKILL at a random step; the same command resumes it',
  play,
};

async function play(stage: ScenarioContext): Promise<ScenarioResult> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-crash-'));
  try {
    const identity = join(folder, 'key');
    await writeFile(identity, stage.privateKey, { mode: 0o600 });
    const step = killSteps[Math.floor(prng(stage.seed)() * killSteps.length)] ?? 'take-down';
    const start = (): Runner => startRunner(stage, { identity, home: folder });
    const follower = new RunFollower(stage.session, 'upgrade');
    const killed = await killAt(step, start(), async () => {
      await follow(stage, follower);
      return stage.watch.has((fact) => fact.kind === 'step-started' && fact.step === step);
    });
    stage.say(`killed the runner during ${step}; running the same command again`);
    const second = start();
    await followUntilExit(second, () => follow(stage, follower));
    const end = await readEnd(second);
    stage.session.interrupts.first.throwIfAborted();
    if (end.says !== null) stage.say(`the second runner: ${end.says}`);
    const run = await runOf(stage);
    return {
      run,
      faults: [{ at: killed, node: null, says: `the runner was killed in ${step}` }],
      checks: [
        provedCheck(end),
        takenOverCheck(run?.entries ?? []),
        reportCheck(await readReport(stage.session, folder, run?.run ?? 'none')),
      ],
    };
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Starts the upgrade command in a separate process, as an operator would. */
function startRunner(
  { session, commands }: ScenarioContext,
  { identity, home }: { readonly identity: string; readonly home: string },
) {
  const { config, release, cloud, stateBucket, interrupts } = session;
  // A defined cluster is applied by a helper program, because `moult apply` knows only the environments in
  // `moult.config.ts`.
  const order = commands.defined === undefined ? null : encodeOrder(commands.defined.target, session);
  const { file, execArgv } = nodeArgumentsFor(
    order === null
      ? (rehearsals.find((one) => one.release === release.name)?.main ?? release.name)
      : 'packages/rehearsal/src/own/runner-main',
  );
  return execa('node', [...execArgv, file, 'upgrade'], {
    // Run in the program's own folder, so that it does not pick up a moult.config.ts in the workspace and run its hooks.
    cwd: dirname(file),
    env: {
      ...sourcesEnvironment(process.env),
      ...cloud.env,
      ENV: config.environment,
      MOULT_CLOUD: config.cloud,
      MOULT_KEY_PAIR: config.keyPair,
      MOULT_IDENTITY_FILE: identity,
      MOULT_STATE_BUCKET: stateBucket,
      MOULT_STATE_BUCKET_OWNER: config.stateBucketOwner,
      MOULT_HOME: home,
      MOULT_NODES: String(config.nodes),
      MOULT_STRATEGY: config.strategy,
      MOULT_INSTANCE_TYPE: config.instanceType,
      MOULT_DATA_VOLUME_GIB: String(config.dataVolumeGiB),
      MOULT_SETTINGS: JSON.stringify(config.settings ?? {}),
    },
    extendEnv: false,
    input: order === null ? '' : JSON.stringify(order),
    stdout: 'ignore',
    stderr: 'pipe',
    reject: false,
    // An interrupt is forwarded as a signal, so that the command stops at its next safe point.
    cancelSignal: interrupts.first,
    forceKillAfterDelay: false,
  });
}

type Runner = ReturnType<typeof startRunner>;

/** Kills a runner during a step, and returns the time. Throws an Error with the end of its output if it exits earlier. */
async function killAt(step: string, process: Runner, hasStarted: () => Promise<boolean>): Promise<number> {
  const isIn = async (): Promise<PollResult<void>> =>
    (await hasStarted())
      ? { kind: 'done', value: undefined }
      : { kind: 'not-yet', because: 'the step has not started' };
  const signal = abortOnExit(process);
  const what = `the runner to reach ${step}`;
  await poll(isIn, { what, everyMs: followMs, deadlineMs: stalledMs, signal, isFatal: () => true }).catch(
    async (error: unknown) => {
      process.kill('SIGKILL');
      const { stderr } = await process;
      throw new Error(`The runner did not reach ${step} in time: ${tail(stderr)}`, { cause: error });
    },
  );
  const at = Date.now();
  process.kill('SIGKILL');
  await process;
  return at;
}

/** Waits for a runner to exit, and describes how it ended. */
async function readEnd(process: Runner): Promise<CommandEnd> {
  const { exitCode, stderr } = await process;
  if (exitCode === 0) return { code: 0, says: null };
  return { code: 3, says: `it exited with ${String(exitCode)}: ${tail(stderr)}` };
}

/** Polls the journal, which is the only view of a runner in another process. */
async function follow({ watch }: ScenarioContext, follower: RunFollower): Promise<boolean> {
  const entries = await follower.news();
  for (const entry of entries) watch.see(entry);
  return entries.length > 0;
}

/** Checks that a second runner took over the run. Pure. */
export function takenOverCheck(entries: readonly Entry[]): Check {
  const runners = entries.filter(({ fact }) => fact.kind === 'runner-attached').length;
  return {
    name: 'a second runner took over the run and finished it',
    held: runners === 2 ? 'yes' : 'no',
    evidence: `${String(runners)} runners in one journal`,
  };
}

async function readReport(
  { config, release }: ClusterSession,
  home: string,
  run: string,
): Promise<ParsedReport> {
  const file = join(
    home,
    config.environment,
    config.cluster ?? release.service.name,
    'reports',
    run,
    'report.json',
  );
  return parseReport(await readFile(file, 'utf8').catch(() => ''));
}

/** Checks that the command wrote a passing report, although the run's first runner was killed. Pure. */
export function reportCheck(parsed: ParsedReport): Check {
  const name = 'the command wrote the report of the run, and it passed';
  if (parsed.kind !== 'report') return { name, held: 'no', evidence: parsed.because };
  const { kind, causes } = parsed.report.verdict;
  const evidence = [kind, ...causes.map(({ says }) => says)].join(' ');
  return { name, held: kind === 'passed' ? 'yes' : 'no', evidence };
}

function tail(stderr: unknown): string {
  return (typeof stderr === 'string' ? stderr : '').split('\n').slice(-4).join(' ');
}
