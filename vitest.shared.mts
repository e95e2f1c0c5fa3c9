import { relative } from 'node:path';
import { defineConfig, type ViteUserConfig } from 'vitest/config';

/** Workspace packages are tested from their sources, so that a test never runs against a stale build. */
const conditions = ['@moult/source'];

// Nx sets FORCE_COLOR. Together with NO_COLOR, it makes every Node.js child process print a warning to standard error, which tests read.
if (process.env['NO_COLOR'] !== undefined) delete process.env['FORCE_COLOR'];

/**
 * Unit tests, which need no instance. Test files share loaded modules, because none changes them and isolation took three to five times as
 * long as the tests.
 */
export function unitTests(projectRoot: string): ViteUserConfig {
  const config = tests(projectRoot, ['src/**/*.test.ts'], ['src/**/*.int.test.ts']);
  // An AWS client that a test fails to fake must not look for credentials at the host's metadata address.
  const env = { AWS_EC2_METADATA_DISABLED: 'true' };
  const tags = [{ name: 'programs', description: 'Starts other programs, so a plain `npm test` omits it.' }];
  // Some tests start shells and servers, possibly on a busy host. Only a hung test takes this long.
  return { ...config, test: { ...config.test, env, tags, isolate: false, testTimeout: 30_000 } };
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
    // The root is part of the module cache's keys, so projects share the cache only if they share their root.
    root: import.meta.dirname,
    test: {
      ...config.test,
      dir: projectRoot,
      fileParallelism: false,
      // Tests wait for the lines of single steps. Released commits ignore this variable, but would reject a flag.
      env: { MOULT_VERBOSE: '1' },
      // The test runner starts one process per file. With this cache, they do not all transform the workspace again.
      fsModuleCache: true,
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
      // Do not truncate values, because a command prints the reason for its failure last.
      chaiConfig: { truncateThreshold: 0 },
      // The default of one second would fail on a busy host.
      expect: { poll: { timeout: 20_000 } },
    },
  });
}
