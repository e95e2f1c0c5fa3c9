// @module-tag programs
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unitJob } from '../verify/jobs.js';
import { runJob } from '../verify/run-job.js';
import type { Outcome } from '../verify/summary.js';
import { programsComment } from './programs-tag.js';

const repository = resolve(import.meta.dirname, '../../..');

const createTest = (body: string): string => `
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { test } from 'vitest';
test('runs', async () => { ${body}; });
`;

const inputs = ['{projectRoot}/**/*', '{workspaceRoot}/docs/declared.md'];
const files = {
  '.gitignore': 'node_modules\ntest-output\ndist\n.nx\n',
  'nx.json': '{}',
  'package.json': JSON.stringify({ type: 'module', workspaces: ['packages/*'] }),
  'docs/declared.md': '',
  'docs/other.js': '',
  'tools/vitest.unit.mts': `import unit from '${repository}/tools/vitest.unit.mts';\nexport default { ...unit, root: process.cwd() };`,
  'packages/a/package.json': JSON.stringify({
    name: 'a',
    nx: { name: 'a', targets: { 'test-quick': { command: 'true', inputs } } },
  }),
  'packages/a/dist/built.js': '',
  'packages/a/src/declared.test.ts': createTest("readFileSync('docs/declared.md')"),
  'packages/a/src/built.test.ts': createTest("readFileSync('packages/a/dist/built.js')"),
  'packages/a/src/reads.test.ts': createTest("await readFile('docs/other.js')"),
  'packages/a/src/lists.test.ts': createTest("readdirSync('docs')"),
  'packages/a/src/probes.test.ts': createTest("existsSync('docs/other.js')"),
  'packages/a/src/imports.test.ts': createTest("await import(process.cwd() + '/docs/other.js')"),
  'packages/a/src/starts.test.ts': createTest("spawnSync('true'); await promisify(execFile)('echo')"),
  'packages/a/src/tagged.test.ts': programsComment + createTest("spawnSync('true'); readdirSync('docs')"),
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
  outcome = await runJob(unitJob([]), root, process.env);
}, 120_000);
afterAll(() => rm(root, { recursive: true }));

test('a unit test that starts a program fails unless it has the tag', () => {
  expect(outcome.tally).toEqual({ passed: 8, failed: 1 });
  expect(outcome.failures).toMatchObject([
    { file: 'packages/a/src/starts.test.ts', why: expect.stringContaining('starts true, echo,') as string },
  ]);
});

test('a cached test fails the check if it reads, lists, probes or imports a file that Nx does not hash', async () => {
  const { exitCode, stderr } = await execa(
    'node',
    ['--import', 'tsx', join(import.meta.dirname, 'main.ts')],
    {
      cwd: root,
      env: { NX_DAEMON: 'false', NX_ISOLATE_PLUGINS: 'false', NX_WORKSPACE_ROOT_PATH: root },
      reject: false,
    },
  );
  expect(stderr.match(/\w+\.test\.ts reads .*/g), stderr).toEqual([
    'built.test.ts reads undeclared files (1): packages/a/dist/built.js',
    'imports.test.ts reads undeclared files (1): docs/other.js',
    'lists.test.ts reads undeclared files (1): docs/other.js',
    'probes.test.ts reads undeclared files (1): docs/other.js',
    'reads.test.ts reads undeclared files (1): docs/other.js',
  ]);
  expect(exitCode).toBe(1);
}, 120_000);
