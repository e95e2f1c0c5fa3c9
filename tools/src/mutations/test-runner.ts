import { join } from 'node:path';
import { createVitest, type TestRunResult, type Vitest } from 'vitest/node';
import { escapeRegExp } from './mutation.js';
import type { TestRun } from './verdict.js';

/**
 * The time limit of one test run (ms), because Vitest's own timeout cannot interrupt a loop that never yields. It is generous, so that a
 * timeout on a busy host does not count as a killed mutant.
 */
const runLimitMs = 240_000;

/**
 * Runs unit tests in a copy of the workspace. One Vitest server serves all runs, so that each source file is transformed
 * once. Every run gets a new worker process, so no state is carried from one mutant to the next.
 */
export class TestRunner implements AsyncDisposable {
  readonly #root: string;
  readonly #vitest: Vitest;

  private constructor(root: string, vitest: Vitest) {
    this.#root = root;
    this.#vitest = vitest;
  }

  /** Starts Vitest in `root`, ignoring the configuration files there. */
  static async start(root: string): Promise<TestRunner> {
    const resolve = { conditions: ['@moult/source'] };
    const vitest = await createVitest(
      {
        root,
        config: false,
        watch: false,
        cache: false,
        // The tags of test files are defined in the configuration files, which this runner ignores.
        strictTags: false,
        silent: true,
        reporters: [{}],
        pool: 'forks',
        execArgv: ['--no-warnings'],
        testTimeout: 30_000,
        expect: { poll: { timeout: 20_000 } },
      },
      { resolve, ssr: { resolve } },
    );
    await vitest.standalone();
    return new TestRunner(root, vitest);
  }

  /** Discards the cached transformation of a file that has changed. */
  invalidate(file: string): void {
    this.#vitest.invalidateFile(join(this.#root, file));
  }

  /** Runs the tests of `file` whose names contain one of `names`. */
  async run(file: string, names: readonly string[]): Promise<TestRun> {
    const path = join(this.#root, file);
    this.#vitest.setGlobalTestNamePattern(new RegExp(names.map(escapeRegExp).join('|')));
    const specification = this.#vitest.getRootProject().createSpecification(path);
    const limit = AbortSignal.timeout(runLimitMs);
    // Cancel twice, because Vitest's first cancellation waits for the current test, and only the second one kills the worker.
    const cancel = (): void => {
      void this.#vitest.cancelCurrentRun('keyboard-input');
      void this.#vitest.cancelCurrentRun('keyboard-input');
    };
    limit.addEventListener('abort', cancel);
    try {
      const result = await this.#vitest.runTestSpecifications([specification]);
      return limit.aborted ? { kind: 'timed-out' } : summarise(result, path);
    } finally {
      limit.removeEventListener('abort', cancel);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#vitest.close();
  }
}

function summarise({ testModules, unhandledErrors }: TestRunResult, path: string): TestRun {
  const module = testModules.find(({ moduleId }) => moduleId === path);
  const [loadError] = module?.errors() ?? [];
  if (loadError !== undefined) return { kind: 'broken', error: loadError.message };
  const passed = [...(module?.children.allTests('passed') ?? [])].map(({ fullName }) => fullName);
  const failures = [...(module?.children.allTests('failed') ?? [])].map((test) => {
    const { name = 'Error', message = '' } = test.result().errors?.[0] ?? {};
    return { name, message };
  });
  if (failures.length === 0 && unhandledErrors.length > 0)
    return { kind: 'broken', error: JSON.stringify(unhandledErrors[0], ['name', 'message']) };
  return { kind: 'finished', passed, failures };
}
