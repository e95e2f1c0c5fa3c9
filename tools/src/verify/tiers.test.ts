import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { glob } from 'tinyglobby';
import { expect, test } from 'vitest';
import { hasProgramsTag } from '../test-inputs/programs-tag.js';
import { parseCommandLine } from './command-line.js';
import type { Job } from './jobs.js';
import { sharedResources } from './locks.js';
import { lanesFor, planQueues, type Request, startFirst } from './plan.js';
import { runQueue } from './queue.js';
import {
  isUnder,
  machineParts,
  projectOf,
  releaseParts,
  soakParts,
  tierOf,
  withoutMachines,
} from './tiers.js';
import { listTestFiles } from './workspace.js';

const root = resolve(import.meta.dirname, '../../..');
const read = (file: string): string => readFileSync(join(root, file), 'utf8');
const files = await listTestFiles(root);

const jobsOf = (command: Request['command'], more: Partial<Request> = {}): Job[] =>
  planQueues({ command, parts: [], paths: [], ...more }, files).flat();

/** The test files that the jobs run. */
const filesOf = (jobs: readonly Job[]): string[] =>
  jobs
    .flatMap(({ kind, name, command }) => {
      if (kind === 'files') return files.filter((file) => tierOf(file) === 'unit' && isUnder(file, command));
      return kind === 'file' ? [name] : [];
    })
    .toSorted();

test('every file that is named like a test runs in exactly one of npm test --full, test:machines and test:soak', async () => {
  const named = await glob('**/*.{test,spec,campaign}.{ts,mts,cts,tsx,js,mjs}', {
    cwd: root,
    ignore: ['**/node_modules', '**/dist', '**/out-tsc', '**/test-output'],
  });
  expect(filesOf([...jobsOf('check'), ...jobsOf('machines'), ...jobsOf('soak')])).toEqual(named.toSorted());
});

test.each([
  ['machines', machineParts],
  ['soak', soakParts],
  ['release', releaseParts],
] as const)('the parts of %s together run each of its files once, and none is empty', (command, parts) => {
  const each = Object.keys(parts).map((part) => jobsOf(command, { parts: [part] }));
  expect(each).not.toContainEqual([]);
  expect(filesOf(each.flat())).toEqual(filesOf(jobsOf(command)));
});

test('every path prefix in the tables matches a test file', () => {
  const tables = [machineParts, soakParts, releaseParts, sharedResources].flatMap((table) =>
    Object.values(table),
  );
  const prefixes = [withoutMachines, startFirst, ...tables].flat();
  expect(prefixes.filter((prefix) => !files.some((file) => file.startsWith(prefix)))).toEqual([]);
});

test('every file has the Vitest configuration that its job names', () => {
  const jobs = [...jobsOf('check'), ...jobsOf('machines'), ...jobsOf('soak')];
  const configs = jobs
    .filter(({ kind }) => kind !== 'command')
    .map(({ folder = '.', command }) => join(root, folder, command[3] ?? 'none'));
  expect(configs.filter((config) => !existsSync(config))).toEqual([]);
});

test('npm test --full has the unit tests, one rehearsal and the static checks, and machine tests only on request', () => {
  const jobs = jobsOf('check');
  expect(filesOf(jobs)).toEqual(expect.arrayContaining(filesOf(jobsOf('unit'))));
  expect(jobs.filter(({ stage }) => stage === 'rehearsal')).toHaveLength(1);
  expect(jobs.map(({ name }) => name)).toEqual(expect.arrayContaining(['formatting', 'lint', 'types']));
  const core = filesOf(jobsOf('machines', { parts: ['core'] }));
  expect(filesOf(jobsOf('check', { parts: ['core'] }))).toEqual([...filesOf(jobs), ...core].toSorted());
});

test('no job competes with the rehearsal for the CPU', async () => {
  const running = new Set<string>();
  const withRehearsal = new Set<string>();
  await runQueue(jobsOf('check', { parts: ['core'] }), 4, async ({ stage }) => {
    running.add(stage);
    if (running.has('rehearsal')) for (const other of running) withRehearsal.add(other);
    await new Promise((done) => void setImmediate(done));
    running.delete(stage);
  });
  expect([...withRehearsal]).toEqual(['rehearsal']);
});

test('.ci/run builds the base image before any integration test, and plans every job that another waits for', () => {
  const jobs = jobsOf('check', { parts: ['core'] });
  const integration = jobs.filter(({ stage }) => stage === 'integration tests');
  expect(integration.filter(({ after }) => !after?.includes('base image'))).toEqual([]);
  const missing = jobs.flatMap(({ after = [] }, at) =>
    after.filter((needed) => !jobs.slice(0, at).some(({ name }) => name === needed)),
  );
  expect(missing).toEqual([]);
});

test.each([
  ['machines', [], 2, [2]],
  ['soak', ['vm'], 1, [1]],
  ['check', [], 2, [3, 3]],
  ['check', ['core'], 2, [3, 2]],
  ['soak', ['vm'], 16, [4]],
] as const)('%s with the parts %j on %i cores runs %j jobs at a time', (command, parts, cores, lanes) => {
  const queues = planQueues({ command, parts, paths: [] }, files).filter((jobs) => jobs.length > 0);
  expect(queues.map((jobs) => lanesFor(jobs, cores))).toEqual(lanes);
});

test('a change limits the tests to the affected projects, plus the unit tests that read all projects', () => {
  const affected = ['packages/etcd-probe'];
  const inProject = files.filter((file) => file.startsWith('packages/etcd-probe/'));
  expect(filesOf(jobsOf('machines', { affected }))).toEqual(
    inProject.filter((file) => file.endsWith('.int.test.ts')),
  );
  const projects = filesOf(jobsOf('unit', { affected })).map((file) => file.split('/src/')[0]);
  expect([...new Set(projects)]).toEqual(['packages/etcd-probe', 'tools']);
  expect(jobsOf('machines', { affected: [] })).toEqual([]);
});

test('test:release has every test of released commits that needs more than Node.js', () => {
  const released = files.filter((file) => /\/released[/-]/.test(file) && tierOf(file) !== 'unit');
  expect(released.length).toBeGreaterThan(4);
  expect(filesOf(jobsOf('release'))).toEqual(expect.arrayContaining(released));
});

test('the whole soak includes the mutation run', () => {
  expect(jobsOf('soak').map(({ name }) => name)).toContain('mutations');
  expect(jobsOf('soak', { parts: ['etcd'] }).map(({ name }) => name)).not.toContain('mutations');
});

test.each([
  ['ci', machineParts],
  ['soak', soakParts],
])('the workflow %s has a job for every part', (workflow, parts) => {
  const listed = /^ +part:\s+\[([^\]]+)\]/m.exec(read(`.github/workflows/${workflow}.yml`))?.[1];
  expect(listed?.match(/[\w-]+/g)?.toSorted()).toEqual(Object.keys(parts).toSorted());
});

const planNpmTest = (options: string): Job[] =>
  planQueues(parseCommandLine(`check ${options}`.trim().split(' ')).request, files).flat();

test.each(['', '--list'])(
  'npm test with the options "%s" plans only the quick jobs, cheapest first',
  (options) => {
    expect(planNpmTest(options).map(({ name }) => name)).toEqual([
      'formatting',
      'tidy',
      'types',
      'lint',
      'unit tests',
      'test inputs',
    ]);
  },
);

test('every project with unit tests has the configuration from which Nx infers test-quick', () => {
  const projects = new Set(filesOf(jobsOf('unit')).map(projectOf));
  expect([...projects].filter((project) => !existsSync(join(root, project, 'vitest.config.mts')))).toEqual(
    [],
  );
});

test.each(['--full', '--part core', '--whole', '--base main', 'e2e images infra packages tools'])(
  'npm test with %s runs every check, unit test and seed without the cache',
  (options) => {
    const jobs = planNpmTest(options);
    const expected = [...jobsOf('quick'), ...jobsOf('check')].map(({ name }) => name);
    expect(jobs.map(({ name }) => name)).toEqual(expect.arrayContaining(expected));
    const unit = jobs.filter(({ stage }) => stage === 'unit tests');
    expect(unit).toMatchObject([{ kind: 'files', env: { MOULT_SWEEPS: 'all' } }]);
    expect(filesOf(unit)).toEqual(files.filter((file) => tierOf(file) === 'unit'));
    expect(filesOf(unit).some((file) => hasProgramsTag(join(root, file)))).toBe(true);
  },
);

test('.ci/run and the workflows never run a plain npm test', () => {
  const options = /^npm test --silent --(.*)/m.exec(read('.ci/run'))?.[1] ?? '';
  expect(planNpmTest(options.trim())).toEqual(jobsOf('check', { parts: ['core'] }));
  const workflows = read('.github/workflows/ci.yml') + read('.github/workflows/soak.yml');
  const calls = [...workflows.matchAll(/script: test,?\s+(?:options: ([\w-]+))?/g)];
  expect(calls.map(([, option]) => option)).toEqual(['--base', '--full']);
});
