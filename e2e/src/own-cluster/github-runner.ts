import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { glob } from 'tinyglobby';
import { type Context, evaluate, expand, type Job, readWorkflow, type Step } from './github-workflow.js';

/** The repository, and the runners that its workflows run on. */
export interface Repository {
  /** The folder with the files that `actions/checkout` provides. */
  readonly path: string;
  readonly vars: Readonly<Record<string, string>>;
  /** The secrets of every GitHub environment. A job without an environment gets none. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Shell scripts by name, which replace programs of a runner. */
  readonly programs: Readonly<Record<string, string>>;
  /** Issues an OIDC token that the cloud accepts. Default: an unsigned one with the job's subject. */
  readonly issueToken?: () => string;
  /** Prepares the runner of a job, and returns its environment variables. */
  readonly startRunner: () => Promise<Readonly<Record<string, string>>>;
}

/** A job that ran. */
export interface JobResult {
  /** The job's id, followed by its environment input if it has one. */
  readonly name: string;
  readonly failed: boolean;
  readonly log: string;
  readonly summary: string;
  /** The subject of its OIDC token; null if it requested none. */
  readonly subject: string | null;
}

/** The state of the runner of one job. */
interface Runner {
  readonly root: string;
  readonly env: Record<string, string | undefined>;
  readonly groups: number[];
  log: string;
}

/** Runs a repository's workflows one job at a time, each in an empty folder. Shell steps really run; the actions are simulated. */
export class GitHubRunner implements AsyncDisposable {
  readonly #repository: Repository;
  readonly #folder: string;
  #runs = 0;

  private constructor(repository: Repository, folder: string) {
    this.#repository = repository;
    this.#folder = folder;
  }

  static async open(repository: Repository): Promise<GitHubRunner> {
    const folder = await mkdtemp(join(tmpdir(), 'moult-github-'));
    await mkdir(join(folder, 'bin'));
    for (const [name, script] of Object.entries(repository.programs))
      await writeFile(join(folder, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    return new GitHubRunner(repository, folder);
  }

  /** Starts a workflow of `.github/workflows` for an event. Runs are numbered from 1. */
  async run(
    file: string,
    event: string,
    { inputs = {}, branch = 'main' } = {},
  ): Promise<readonly JobResult[]> {
    this.#runs += 1;
    const github = {
      event_name: event,
      ref: event === 'pull_request' ? 'refs/pull/1/merge' : `refs/heads/${branch}`,
      run_id: String(this.#runs),
      run_attempt: '1',
      event: { repository: { default_branch: 'main' } },
    };
    const { vars } = this.#repository;
    return this.#workflow(`.github/workflows/${file}`, event, { github, inputs, vars });
  }

  /** The files that a run uploaded, each as `ARTIFACT/PATH`. */
  async artifacts(run: number): Promise<readonly string[]> {
    return (await glob('**', { cwd: join(this.#folder, String(run)), dot: true })).sort();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.#folder, { recursive: true, force: true });
  }

  async #workflow(path: string, event: string, given: Context): Promise<readonly JobResult[]> {
    const { on, env, jobs } = await readWorkflow(join(this.#repository.path, path));
    if (!(event in on)) throw new Error(`${path} does not run on ${event}`);
    const results: JobResult[] = [];
    const needs: Record<string, { outputs: Context }> = {};
    const context = { ...given, needs };
    for (const [id, job] of Object.entries(jobs)) {
      if (isSkipped(job, context)) continue;
      for (const matrix of (expand(job.strategy ?? {}, context)['include'] ?? [{}]) as readonly Context[]) {
        const own = { ...context, matrix };
        if (job.uses !== undefined) {
          results.push(
            ...(await this.#workflow(job.uses, 'workflow_call', { ...given, inputs: expand(job.with, own) })),
          );
          continue;
        }
        const { outputs, ...result } = await this.#job({ ...job, env }, own);
        const environment = evaluate('inputs.environment || matrix.environment', own);
        results.push({ ...result, name: typeof environment === 'string' ? `${id} ${environment}` : id });
        if (!result.failed) needs[id] = { outputs };
      }
    }
    return results;
  }

  async #job(
    job: Job & Pick<Step, 'env'>,
    given: Context,
  ): Promise<Omit<JobResult, 'name'> & { outputs: Context }> {
    await using issuer = await tokenIssuer(subjectOf(job, given), this.#repository);
    const root = await mkdtemp(join(this.#folder, 'job-'));
    for (const name of ['work', 'temp']) await mkdir(join(root, name));
    await writeFile(join(root, 'summary'), '');
    const env = {
      PATH: `${join(this.#folder, 'bin')}:${process.env['PATH'] ?? ''}`,
      RUNNER_TEMP: join(root, 'temp'),
      GITHUB_EVENT_NAME: String(evaluate('github.event_name', given)),
      GITHUB_RUN_ID: String(this.#runs),
      GITHUB_STEP_SUMMARY: join(root, 'summary'),
      ...issuer.variables,
      ...(await this.#repository.startRunner()),
      MOULT_VERBOSE: '1',
      ...textsOf(expand(job.env, given)),
    };
    const runner: Runner = { root, env, groups: [], log: '' };
    const steps: Record<string, { outputs: Context }> = {};
    const context = { ...given, secrets: this.#secretsOf(job), steps, runner: { temp: env.RUNNER_TEMP } };
    let failed = false;
    for (const step of job.steps) {
      const condition = step.if ?? 'true';
      if ((failed && !condition.includes('always()')) || !evaluate(condition, context)) continue;
      try {
        if (step.uses === undefined)
          steps[step.id ?? ''] = { outputs: await runShell(step, context, runner) };
        else await this.#action(step.uses, textsOf(expand(step.with, context)), join(root, 'work'));
      } catch (error) {
        runner.log += `${String(error)}\n`;
        failed = true;
      }
    }
    // As on GitHub, the processes that steps left in the background end with the job.
    for (const group of runner.groups) await execa('kill', ['--', `-${String(group)}`], { reject: false });
    const summary = await readFile(env.GITHUB_STEP_SUMMARY, 'utf8');
    return {
      failed,
      log: runner.log,
      summary,
      subject: issuer.issued(),
      outputs: expand(job.outputs, context),
    };
  }

  #secretsOf({ environment }: Job): Repository['secrets'] {
    return environment === undefined ? {} : this.#repository.secrets;
  }

  async #action(uses: string, inputs: Readonly<Record<string, string>>, work: string): Promise<void> {
    const { name = '', path = '', 'run-id': run = String(this.#runs) } = inputs;
    const artifact = join(this.#folder, run, name);
    const isSource = (file: string): boolean => !/\/(node_modules|\.moult)$/.test(file);
    if (uses.startsWith('actions/checkout@'))
      await cp(this.#repository.path, work, { recursive: true, filter: isSource });
    if (uses.startsWith('actions/download-artifact@')) await cp(artifact, path, { recursive: true });
    if (!uses.startsWith('actions/upload-artifact@')) return;
    const files = await glob(path.trim().split('\n'), { cwd: work, dot: true });
    const kept = files.filter((file) => inputs['include-hidden-files'] === 'true' || !/(^|\/)\./.test(file));
    for (const file of kept) await cp(join(work, file), join(artifact, file));
  }
}

function isSkipped(job: Job, context: Context & { readonly needs: Context }): boolean {
  return (job.needs !== undefined && !(job.needs in context.needs)) || !evaluate(job.if ?? 'true', context);
}

/** Runs a shell step as GitHub does, and returns its outputs. Rejects if it fails. */
async function runShell(step: Step, context: Context, runner: Runner): Promise<Context> {
  const files = await mkdtemp(join(runner.root, 'step-'));
  const names = ['GITHUB_ENV', 'GITHUB_OUTPUT', 'GITHUB_PATH'];
  for (const name of names) await writeFile(join(files, name), '');
  const own = {
    ...textsOf(expand(step.env, context)),
    ...Object.fromEntries(names.map((name) => [name, join(files, name)])),
  };
  const child = execa('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', step.run ?? ''], {
    cwd: join(runner.root, 'work'),
    env: { ...runner.env, ...own },
    extendEnv: false,
    detached: true,
    reject: false,
    all: true,
    stdin: 'ignore',
  });
  const { exitCode, all } = await child;
  if (child.pid !== undefined && step.run?.includes(' &\n') === true) runner.groups.push(child.pid);
  runner.log += `${all}\n`;
  if (exitCode !== 0) throw new Error(`${step.name ?? step.id ?? ''} exited with ${String(exitCode)}`);
  const lines = async (name: string) =>
    (await readFile(join(files, name), 'utf8')).split('\n').filter(Boolean);
  const pairs = async (name: string): Promise<Record<string, string>> =>
    Object.fromEntries(
      (await lines(name)).map((line) => [line.replace(/=.*/, ''), line.replace(/^.*?=/, '')]),
    );
  Object.assign(runner.env, await pairs('GITHUB_ENV'), {
    PATH: [...(await lines('GITHUB_PATH')), runner.env['PATH']].join(':'),
  });
  return pairs('GITHUB_OUTPUT');
}

function textsOf(values: Context): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, String(value)]));
}

/** The default subject of a job's token: https://docs.github.com/actions/reference/security/oidc */
function subjectOf({ environment }: Job, context: Context): string {
  const { name, ref } = textsOf(expand({ name: environment ?? '', ref: '${{ github.ref }}' }, context));
  if (name !== '') return `repo:team/clusters:environment:${name ?? ''}`;
  return `repo:team/clusters:${ref?.startsWith('refs/pull/') === true ? 'pull_request' : `ref:${ref ?? ''}`}`;
}

/** Serves a job's OIDC tokens on loopback. */
async function tokenIssuer(sub: string, { issueToken }: Repository) {
  let issued: string | null = null;
  const server = createServer(({ headers, url = '' }, response) => {
    if (headers.authorization !== 'Bearer job-token' || !url.endsWith('&audience=sts.amazonaws.com')) {
      response.writeHead(401).end();
      return;
    }
    issued = sub;
    const claims = Buffer.from(JSON.stringify({ sub, iat: Date.now() })).toString('base64url');
    response.end(JSON.stringify({ value: issueToken?.() ?? `header.${claims}.signature` }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return {
    variables: {
      ACTIONS_ID_TOKEN_REQUEST_URL: `http://127.0.0.1:${String(port)}/token?api-version=2.0`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'job-token',
    },
    issued: () => issued,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
