import { resolve } from 'node:path';
import type { ViteUserConfig } from 'vitest/config';
import { unitTests } from '../vitest.shared.mjs';
import { matchInProjects } from './src/catalogue/match-in-projects.js';

const unit = unitTests(resolve(import.meta.dirname, '..'));

/** The unit tests of all projects as one Vitest project. Separate projects would each load the whole workspace again. */
const config: ViteUserConfig = {
  ...unit,
  test: {
    ...unit.test,
    include: matchInProjects('src/**/*.test.ts'),
    exclude: ['**/*.int.test.ts', '**/node_modules'],
    setupFiles: [resolve(import.meta.dirname, 'src/test-inputs/setup.ts')],
    // Vitest's default of one worker fewer than there are cores would leave one of two cores idle.
    maxWorkers: '100%',
    // The simulator creates many short-lived objects, which a larger young generation collects less often.
    execArgv: ['--max-semi-space-size=128'],
  },
};

export default config;
