// @module-tag programs
import { mkdir, mkdtemp, readFile, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { quickJobs } from '../verify/jobs.js';
import { runJob } from '../verify/run-job.js';
import type { Outcome } from '../verify/summary.js';
import { programsComment } from './programs-tag.js';

const repository = resolve(import.meta.dirname, '../../..');

const createTest = (body: string): string => `
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
test('runs', async () => {
  expect(process.env).toMatchObject({ AWS_EC2_METADATA_DISABLED: 'true', MOULT_SWEEPS: 'sample' });
  expect(process.env.AWS_PROFILE).toBeUndefined();
  ${body};
});
`;

const { namedInputs, targetDefaults } = JSON.parse(await readFile(join(repository, 'nx.json'), 'utf8')) as {
  namedInputs: object;
  targetDefaults: object;
};
const inputs = ['...', { input: 'reference' }];
const files = {
  '.gitignore': 'node_modules\ntest-output\ndist\n.nx\n',
  'nx.json': JSON.stringify({
    cacheDirectory: '.nx/cache',
    plugins: [join(import.meta.dirname, 'nx-plugin.mjs')],
    namedInputs,
    targetDefaults,
  }),
  'package.json': JSON.stringify({ type: 'module', workspaces: ['packages/*'] }),
  'docs/reference/declared.md': '',
  'docs/other.js': '',
  'tools/vitest.unit.mts': `import unit from '${repository}/tools/vitest.unit.mts';\nexport default { ...unit, root: process.cwd() };`,
  'packages/a/package.json': JSON.stringify({
    name: 'a',
    nx: { name: 'a', targets: { 'test-quick': { inputs } } },
  }),
  'packages/a/vitest.config.mts': '',
  'packages/a/dist/built.js': '',
  'packages/a/src/declared.test.ts': createTest(
    "if (readFileSync('docs/reference/declared.md', 'utf8') !== '') void Promise.reject(new Error('edited'))",
  ),
  'packages/a/src/built.test.ts': createTest("readFileSync('packages/a/dist/built.js')"),
  'packages/a/src/reads.test.ts': createTest("await readFile('docs/other.js')"),
  'packages/a/src/lists.test.ts': createTest("readdirSync('docs')"),
  'packages/a/src/probes.test.ts': createTest("existsSync('docs/other.js')"),
  'packages/a/src/imports.test.ts': createTest("await import(process.cwd() + '/docs/other.js')"),
  'packages/b/package.json': JSON.stringify({ name: 'b', nx: { name: 'b' } }),
  'packages/b/vitest.config.mts': '',
  'packages/b/src/starts.test.ts': createTest(
    "spawnSync('git', ['version']); await promisify(execFile)('echo')",
  ),
  'packages/b/src/tagged.test.ts': programsComment + createTest("spawnSync('true'); readdirSync('docs')"),
};

let root: string;
let outcome: Outcome;
beforeAll(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), 'moult-inputs-')));
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), text);
  }
  await symlink(join(repository, 'node_modules'), join(root, 'node_modules'));
  outcome = await runUnitTests();
}, 120_000);
afterAll(() => rm(root, { recursive: true }));

function runUnitTests(): Promise<Outcome> {
  const job = quickJobs.find(({ kind }) => kind === 'projects');
  if (job === undefined) throw new Error('npm test has no unit tests.');
  return runJob(job, root, { NX_WORKSPACE_ROOT_PATH: root, NX_SKIP_NX_CACHE: 'false', AWS_PROFILE: 'prod' });
}

function checkInputs() {
  return execa('node', ['--import', 'tsx', join(import.meta.dirname, 'main.ts')], {
    cwd: root,
    env: { NX_DAEMON: 'false', NX_ISOLATE_PLUGINS: 'false', NX_WORKSPACE_ROOT_PATH: root },
    reject: false,
  });
}

test('a unit test that starts a program fails, or is omitted if it has the tag', () => {
  expect(outcome.tally).toEqual({ passed: 7, failed: 1 });
  expect(outcome.failures).toMatchObject([
    { file: 'packages/b/src/starts.test.ts', why: expect.stringContaining('starts git, echo,') as string },
  ]);
});

test('a cached test fails the check if it reads, lists, probes or imports a file that Nx does not hash', async () => {
  const { exitCode, stderr } = await checkInputs();
  expect(stderr.match(/\w+\.test\.ts reads .*/g), stderr).toEqual([
    'built.test.ts reads undeclared files (1): packages/a/dist/built.js',
    'imports.test.ts reads undeclared files (1): docs/other.js',
    'lists.test.ts reads undeclared files (1): docs/other.js',
    'probes.test.ts reads undeclared files (1): docs/other.js',
    'reads.test.ts reads undeclared files (1): docs/other.js',
  ]);
  expect(exitCode).toBe(1);
}, 120_000);

test('a second run repeats only the project that failed, and still counts all tests', async () => {
  const again = await runUnitTests();
  const log = await readFile(join(root, again.log), 'utf8');
  expect(log).toContain('starts.test.ts');
  expect(log).not.toContain('declared.test.ts');
  expect(again.tally).toEqual({ passed: 7, failed: 1 });
}, 120_000);

test('an edit of a declared file repeats the tests, and an unhandled error fails them', async () => {
  await rm(join(root, 'packages/b/src/starts.test.ts'));
  await writeFile(join(root, 'docs/reference/declared.md'), 'edited');
  expect((await runUnitTests()).tally).toEqual({ passed: 6, failed: 1 });
}, 120_000);

test('the check fails if nothing was recorded', async () => {
  await rm(join(root, 'test-output'), { recursive: true });
  const { exitCode, stderr } = await checkInputs();
  expect(stderr).toContain('No unit test has recorded');
  expect(exitCode).toBe(1);
}, 120_000);
