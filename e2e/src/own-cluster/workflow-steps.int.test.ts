import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { newLoginKey } from '@moult/aws/internal';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { GitHubRunner, type JobResult } from './github-runner.js';
import { TeamFolder } from './team-folder.js';

// These tests run the generated workflows with a script in place of Moult. `workflow.int.test.ts` runs them with Moult and a cluster.
const moult = `
[ "$1" = list ] && exec cat clusters.json
mkdir -p ".moult/$2/orders/reports" ".moult/$2/orders/snapshots"
cd ".moult/$2/orders" && touch terraform.log reports/report.html snapshots/data && cd ../../..
echo "moult $* as $AWS_ROLE_ARN with $(cat "\${MOULT_IDENTITY_FILE:-/dev/null}")"
[ "$1" = "$FAILS" ] && exit 1
case $1 in
plan) echo plan >plan.json; exit 2 ;;
rehearse) touch rehearsal.json ;;
apply) first=$(cat "$AWS_WEB_IDENTITY_TOKEN_FILE")
  timeout 20 sh -c 'while [ "$(cat "$AWS_WEB_IDENTITY_TOKEN_FILE")" = "$0" ]; do sleep 1; done' "$first" && grep -q plan "$3" ;;
esac`;
const programs = {
  moult,
  pnpm: 'echo "pnpm $*"',
  sudo: '[ "$1" = --preserve-env ] && shift; exec "$@"',
  // Shortens the pause between two renewals of the token.
  sleep: 'exec /bin/sleep 0.1',
};
const bastionKey = newLoginKey('bastion').publicKey;
const timeout = 120_000;
let team: TeamFolder;

/** Commits the project with this output of `moult list`. The last commit stands for a pull request's merge commit. */
async function commit(clusters: string): Promise<void> {
  await team.write('clusters.json', clusters);
  const git = (...words: readonly string[]) =>
    execa('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...words], { cwd: team.path });
  await git('init');
  await git('add', 'clusters.json', 'moult.config.ts');
  await git('commit', '--message', 'Change the clusters');
}

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  await team.write('pnpm-lock.yaml', "lockfileVersion: '9.0'\n");
  await team.moult('init etcd --name orders --ci github');
  const { stdout } = await execa(
    process.execPath,
    [join(import.meta.dirname, '../../../packages/cli/dist/embedded-main.js'), 'list', '--json'],
    { cwd: team.path },
  );
  await commit(stdout.replaceAll('staging', 'earlier'));
  await commit(stdout);
}, timeout);
afterAll(() => team[Symbol.asyncDispose]());

async function openGitHub(fails = ''): Promise<GitHubRunner> {
  const github = await GitHubRunner.open({
    path: team.path,
    vars: {
      MOULT_ROLE: 'any',
      // GitHub stores the names in upper case.
      MOULT_ROLE_PROD: 'prod-role',
      MOULT_ROLE_PROD_EU: 'eu-role',
      MOULT_KNOWN_HOSTS: `bastion.test ${bastionKey}\r`,
    },
    secrets: { MOULT_SSH_KEY: 'key' },
    programs,
    startRunner: () => Promise.resolve({ HOME: team.path, FAILS: fails }),
  });
  onTestFinished(() => github[Symbol.asyncDispose]());
  return github;
}

const outcomes = (jobs: readonly JobResult[]) =>
  jobs.map(({ name, failed, log }) => (failed ? `${name} failed: ${log}` : name));
const prodOfRun = (run: number) => ({ inputs: { cluster: 'orders', environment: 'prod', run: String(run) } });

test(
  'only a person applies to an environment that requires a rehearsal, and only on the default branch',
  { timeout },
  async () => {
    const github = await openGitHub();
    const pushed = await github.run('moult.yml', 'push');
    expect(outcomes(pushed)).toEqual(['list', 'plan staging', 'apply staging', 'plan prod']);
    expect(pushed.at(-1)?.summary).toContain(
      'moult-apply.yml -f cluster=orders -f environment=prod -f run=1`',
    );
    expect(outcomes(await github.run('moult.yml', 'workflow_dispatch'))).toEqual([
      'list',
      'plan staging',
      'plan prod',
    ]);
    for (const event of ['push', 'workflow_dispatch'])
      expect(outcomes(await github.run('moult.yml', event, { branch: 'master' }))).toEqual(['list']);
    expect(
      await github.run('moult-apply.yml', 'workflow_dispatch', { ...prodOfRun(1), branch: 'other' }),
    ).toEqual([]);
    const applied = await github.run('moult-apply.yml', 'workflow_dispatch', prodOfRun(1));
    expect(outcomes(applied)).toEqual(['apply prod']);
    expect(applied[0]?.log).toMatch(
      /pnpm install --frozen-lockfile[^]*moult apply prod .* --backup as prod-role/,
    );
  },
);

test(
  'the schedule backs up every created cluster, in the GitHub environment without reviewers',
  { timeout },
  async () => {
    const listed = await readFile(join(team.path, 'clusters.json'), 'utf8');
    onTestFinished(() => team.write('clusters.json', listed));
    await team.write('clusters.json', listed.replace(/"adopted": ?false/, '"adopted":true'));
    const jobs = await (await openGitHub()).run('moult-backup.yml', 'schedule');
    expect(outcomes(jobs)).toEqual(['list', 'backup prod']);
    expect(jobs[1]?.log).toContain('moult backup prod --cluster orders as prod-role with key');
    expect(jobs[1]?.subject).toBe('repo:team/clusters:environment:prod.unattended');
    expect((await (await openGitHub('backup')).run('moult-backup.yml', 'schedule'))[1]?.failed).toBe(true);
  },
);

test("an environment's trust policy names the subjects of its jobs, and no other", { timeout }, async () => {
  const jobs = await (await openGitHub()).run('moult.yml', 'push');
  const staging = jobs.filter(({ name }) => name.endsWith('staging'));
  const path = join(team.path, '.github/moult-trust-policy.staging.json');
  const policy = (await readFile(path, 'utf8')).replaceAll('REPOSITORY', 'team/clusters');
  expect(policy.match(/repo:[^"]+/g)?.toSorted()).toEqual(staging.map(({ subject }) => subject).toSorted());
  for (const { log, subject } of staging) expect(log).toContain(subject);
});

test('a pull request rehearses from its base, with neither a role nor the SSH key', { timeout }, async () => {
  const jobs = await (await openGitHub()).run('moult.yml', 'pull_request');
  expect(outcomes(jobs)).toEqual(['list', 'rehearse staging', 'rehearse prod']);
  expect(jobs.map(({ subject }) => subject)).toEqual([null, null, null]);
  // The base does not define staging.
  expect(jobs[1]?.log).toContain('moult rehearse staging --cluster orders --from HEAD as  with \n');
  expect(jobs[2]?.log).toContain('moult rehearse prod --cluster orders --from HEAD^ as  with \n');
});

test('a pull request does not rehearse an adopted cluster, which needs AWS', { timeout }, async () => {
  const listed = await readFile(join(team.path, 'clusters.json'), 'utf8');
  onTestFinished(() => team.write('clusters.json', listed));
  await team.write('clusters.json', listed.replace(/"adopted": ?false/, '"adopted":true'));
  expect(outcomes(await (await openGitHub()).run('moult.yml', 'pull_request'))).toEqual([
    'list',
    'rehearse prod',
  ]);
});

test('an environment with a dash has its own role', { timeout }, async () => {
  const listed = await readFile(join(team.path, 'clusters.json'), 'utf8');
  onTestFinished(() => team.write('clusters.json', listed));
  await team.write('clusters.json', listed.replace('"prod"', '"prod-eu"'));
  const jobs = await (await openGitHub()).run('moult-backup.yml', 'schedule');
  expect(jobs[1]?.log).toContain('moult backup staging --cluster orders as any');
  expect(jobs[2]?.log).toContain('moult backup prod-eu --cluster orders as eu-role');
});

test.each([
  ['rehearse', 'plan'],
  ['apply', 'apply'],
])('if %s fails, the reports and logs are uploaded, but no data', { timeout }, async (command, job) => {
  const github = await openGitHub(command);
  const jobs = await github.run('moult.yml', 'push');
  expect(jobs.findLast(({ name }) => name.endsWith('staging'))).toMatchObject({
    name: `${job} staging`,
    failed: true,
  });
  const artifact = `reports.${job}.orders.staging.1/`;
  expect((await github.artifacts(1)).filter((path) => path.startsWith(artifact))).toEqual(
    ['reports/report.html', 'terraform.log'].map((file) => `${artifact}.moult/staging/orders/${file}`),
  );
});

test("SSH knows the bastion's host key", { timeout }, async () => {
  await (await openGitHub()).run('moult.yml', 'workflow_dispatch');
  const { stdout } = await execa('ssh-keygen', [
    '-F',
    'bastion.test',
    '-f',
    join(team.path, '.ssh/known_hosts'),
  ]);
  expect(stdout).toContain(bastionKey.trim());
});
