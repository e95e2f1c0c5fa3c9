import { availableParallelism } from 'node:os';
import { unitOutput } from '../test-inputs/records.js';
import { exclusive, locksOf } from './locks.js';
import type { Queued } from './queue.js';
import { projectOf, type Tier } from './tiers.js';

/** One command of a test run. */
export interface Job extends Queued {
  /** The row of the summary that includes this job. */
  readonly stage: string;
  readonly command: readonly [program: string, ...args: string[]];
  /** Working directory, from the repository root. Default: the root. */
  readonly folder?: string;
  /**
   * `command` counts as one check. The tests of the other kinds are counted: for `file` and `files` the command is Vitest, and for `projects`
   * it leaves a `results.json` for each project under `outputs`.
   */
  readonly kind: 'command' | 'file' | 'files' | 'projects';
  /** A folder that the job writes, from the repository root. It is removed first. */
  readonly outputs?: string;
  /** Variables that override the environment. */
  readonly env?: Readonly<Record<string, string>>;
}

const fromSources = ['node', '--conditions=@moult/source', '--import', 'tsx'] as const;

function check(name: string, command: Job['command'], after: readonly string[] = []): Job {
  return { name, stage: name, kind: 'command', command, after };
}

/** How many projects compile at once. Each needs its own memory. */
const builders = Math.min(availableParallelism(), 4);

/** Type-checks all projects and writes each `dist`, from which tests run the commands. */
export const types: Job = {
  // Projects already build in parallel, and several checkers of one project would each resolve the same types.
  ...check('types', ['tsc', '--build', '--checkers', '1', '--builders', String(builders)]),
  // The compiler is a Go program, which otherwise spends much of its time on garbage collection.
  env: { GOGC: '300' },
};

/** Bundles the `moult` command. It does not go through Nx, whose cache would rewrite `dist` while tests read it. */
export const bundle: Job = check('bundle', [...fromSources, 'tools/src/bundle/main.ts']);

/** Checks the project references. It also writes the project graph, which ESLint's rules for layers and dependencies read. */
const references = check('project references', ['nx', 'sync:check']);

const formatting = check('formatting', ['oxfmt', '--check', '.']);
const tidy = check('tidy', ['tsx', 'tools/src/tidy/main.ts']);
const lint = check('lint', ['tsx', 'tools/src/lint/main.ts'], [types.name]);

/** Syntax trees are short-lived, and a larger young generation collects them less often. */
const eslint = ['node', '--max-semi-space-size=64', 'node_modules/eslint/bin/eslint.js'] as const;

/** Static checks, quickest feedback first. */
export const staticChecks: readonly Job[] = [
  formatting,
  tidy,
  references,
  lint,
  check('architecture lint', [...eslint, '.'], [references.name]),
  check('unused code', ['knip']),
  check('published packages', ['tsx', 'tools/src/packed/main.ts'], [types.name, bundle.name]),
];

/** Frees the CIDR blocks of local clouds that were killed. */
export const cleanUp: Job = check('clean-up', [...fromSources, 'tools/src/clean-up/main.ts']);

/** Builds the base image that a local cloud needs at its start. */
export const baseImage: Job = check('base image', [...fromSources, 'tools/src/base-image/main.ts']);

/** Builds the two Consul images that most machine tests use, unless the image store has them. */
export const sharedImages: Job = {
  ...check('shared images', [...fromSources, 'tools/src/shared-images/main.ts'], [cleanUp.name]),
  locks: ['fixed blocks of local-cloud'],
};

/** Removes each safety rule in turn and expects its test to fail. */
export const mutations: Job = check('mutations', [...fromSources, 'tools/src/mutations/main.ts']);

const unitTests = { name: 'unit tests', stage: 'unit tests', outputs: unitOutput };

/** Nx's daemon would outlive the run, and may not have noticed the latest edit yet. */
const nxVariables = { NX_DAEMON: 'false', NX_ISOLATE_PLUGINS: 'false', FORCE_COLOR: '0' };

/** Fails if a unit test has read a file on which its cached result does not depend. */
export const testInputs: Job = {
  ...check('test inputs', ['tsx', 'tools/src/test-inputs/main.ts'], [unitTests.name]),
  env: nxVariables,
};

/** The jobs of a plain `npm test`, cheapest first. They need only Node.js. */
export const quickJobs: readonly Job[] = [
  formatting,
  tidy,
  types,
  lint,
  {
    ...unitTests,
    kind: 'projects',
    command: ['nx', 'run-many', '--targets=test-quick', '--output-style=static'],
    env: nxVariables,
    after: [formatting.name, tidy.name],
  },
  testInputs,
];

/** The unit tests under these paths as one Vitest project, so that each module is loaded once per worker. */
export function unitJob(paths: readonly string[]): Job {
  const command = ['vitest', 'run', '--config', 'tools/vitest.unit.mts', ...paths] as const;
  return { ...unitTests, kind: 'files', command, env: { MOULT_SWEEPS: 'all' } };
}

/** The job that runs one integration test file or campaign in a process of its own. */
export function fileJob(file: string, tier: Exclude<Tier, 'unit'>): Job {
  const folder = projectOf(file);
  const config = tier === 'soak' ? 'vitest.campaign.config.mts' : 'vitest.int.config.mts';
  const command = ['vitest', 'run', '--config', config, file.slice(folder.length + 1)] as const;
  const job = { name: file, kind: 'file', folder, command } as const;
  const built = [types.name, bundle.name];
  switch (tier) {
    case 'rehearsal':
      // The rehearsal runs alone. If other jobs use all cores, Consul misses heartbeats and keeps electing leaders, so the upgrade waits
      // for a healthy cluster until the test times out.
      return { ...job, stage: 'rehearsal', locks: [exclusive] };
    case 'integration':
      return { ...job, stage: 'integration tests', after: [...built, baseImage.name] };
    case 'machines':
    case 'soak': {
      const after = [...built, cleanUp.name, ...(file.startsWith('packages/') ? [] : [sharedImages.name])];
      return { ...job, stage: tier === 'soak' ? 'campaigns' : 'machine tests', after, locks: locksOf(file) };
    }
  }
}
