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
  const config = tests(projectRoot, 'unit', ['src/**/*.test.ts'], ['src/**/*.int.test.ts']);
  // Some start shells and servers, on a machine that may have other work: who takes this long hangs.
  return { ...config, test: { ...config.test, isolate: false, testTimeout: 30_000 } };
}

/**
 * Integration tests: they start real machines, so the files of a project run one after the other, each in its own process.
 * `MOULT_LEFT_OUT` names files that do not run, by their paths from the root of the checkout, with commas between them.
 */
export function integrationTests(projectRoot: string): ViteUserConfig {
  const folder = `${relative(import.meta.dirname, projectRoot)}/`;
  const leftOut = (process.env['MOULT_LEFT_OUT'] ?? '').split(',').filter((file) => file.startsWith(folder));
  const others = leftOut.map((file) => file.slice(folder.length));
  const config = tests(projectRoot, 'int', ['src/**/*.int.test.ts'], others);
  return {
    ...config,
    test: {
      ...config.test,
      fileParallelism: false,
      // Of a small project all files may be left out.
      passWithNoTests: others.length > 0,
      // Only what hangs takes this long, on a busy host too.
      testTimeout: 900_000,
      hookTimeout: 900_000,
    },
  };
}

function tests(projectRoot: string, tier: string, include: string[], exclude: string[]): ViteUserConfig {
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
      // The verdict of `npm test` is counted from these files.
      reporters: ['default', 'json'],
      outputFile: { json: `${projectRoot}/test-output/${tier}.json` },
    },
  });
}
