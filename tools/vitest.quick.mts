import { availableParallelism, devNull } from 'node:os';
import { join, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import type { ViteUserConfig } from 'vitest/config';
import { hasProgramsTag } from './src/test-inputs/programs-tag.js';
import { unitOutput } from './src/test-inputs/records.js';
import unit from './vitest.unit.mjs';

const root = resolve(import.meta.dirname, '..');
const project = process.env['TEST_PROJECT'];
if (project === undefined) throw new Error('TEST_PROJECT is not set. Run: npx nx run PROJECT:test-quick');

// A cached result must not depend on the user's settings.
for (const name of Object.keys(process.env)) {
  if (/^(AWS_|MOULT_|TF_|UPDATE_|SEED$)|_PROXY$/i.test(name)) Reflect.deleteProperty(process.env, name);
}

const files = globSync(`${project}/src/**/*.test.ts`, { cwd: root, ignore: ['**/*.int.test.ts'] }).filter(
  (file) => !hasProgramsTag(join(root, file)),
);

/** Each worker loads the project's modules again, which is worthwhile only for this many test files. */
const filesPerWorker = 100;

/** The Nx target `test-quick`: the unit tests of one project that need only Node.js, with a sample of each long sweep. */
const config: ViteUserConfig = {
  ...unit,
  test: {
    ...unit.test,
    include: files,
    passWithNoTests: files.length === 0,
    maxWorkers: Math.min(availableParallelism(), 1 + Math.floor(files.length / filesPerWorker)),
    env: {
      ...unit.test?.env,
      MOULT_SWEEPS: 'sample',
      AWS_CONFIG_FILE: devNull,
      AWS_SHARED_CREDENTIALS_FILE: devNull,
    },
    reporters: ['default', 'json'],
    outputFile: { json: `${unitOutput}/${project}/results.json` },
    // All projects use this file and the same root, so each module is transformed once for all of them.
    experimental: { fsModuleCache: true },
  },
};

export default config;
