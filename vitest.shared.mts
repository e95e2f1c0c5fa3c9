import { relative } from 'node:path';
import { defineConfig, type ViteUserConfig } from 'vitest/config';

/** Workspace packages are tested from their sources, so that a test never runs against a stale build. */
const conditions = ['@moult/source'];

// Nx forces colours. Where a user has asked for none, every Node.js that a test starts would warn of both on standard error, which tests read.
if (process.env['NO_COLOR'] !== undefined) delete process.env['FORCE_COLOR'];

/**
 * Unit tests: pure, no machine needed, milliseconds each. Files share the modules they load, since nothing in these
 * tests changes one: to load all of them anew for each file took three to five times as long as the tests themselves.
 */
export function unitTests(projectRoot: string): ViteUserConfig {
  const config = tests(projectRoot, ['src/**/*.test.ts'], ['src/**/*.int.test.ts']);
  // Some start shells and servers, on a machine that may have other work: who takes this long hangs.
  return { ...config, test: { ...config.test, isolate: false, testTimeout: 30_000 } };
}

/** Integration tests. Within one Vitest process the files run one at a time, because a project's files may share address blocks. */
export function integrationTests(projectRoot: string): ViteUserConfig {
  return slowTests(projectRoot, 'src/**/*.int.test.ts');
}

/** Campaigns: the soak tests, which are too slow for every change. */
export function campaigns(projectRoot: string): ViteUserConfig {
  return slowTests(projectRoot, 'src/**/*.campaign.ts');
}

function slowTests(projectRoot: string, include: string): ViteUserConfig {
  const config = tests(projectRoot, [include], []);
  return {
    ...config,
    test: {
      ...config.test,
      fileParallelism: false,
      // The test runner starts one process per file. With this cache, they do not all transform the workspace again.
      experimental: { fsModuleCache: true },
      // Only a test that hangs takes this long, even on a busy host.
      testTimeout: 900_000,
      hookTimeout: 900_000,
    },
  };
}

function tests(projectRoot: string, include: string[], exclude: string[]): ViteUserConfig {
  return defineConfig({
    root: projectRoot,
    cacheDir: `${import.meta.dirname}/node_modules/.vite/${relative(import.meta.dirname, projectRoot)}`,
    resolve: { conditions },
    ssr: { resolve: { conditions } },
    test: {
      watch: false,
      environment: 'node',
      include,
      exclude,
      // What a command said stands in the failure whole: why it failed comes last.
      chaiConfig: { truncateThreshold: 0 },
      // What is polled for comes or hangs; the default of one second would measure the host.
      expect: { poll: { timeout: 20_000 } },
    },
  });
}
