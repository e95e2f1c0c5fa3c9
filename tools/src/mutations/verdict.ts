/** The result of running the selected tests of one file. */
export type TestRun =
  | { readonly kind: 'timed-out' }
  /** The file did not load, or its worker crashed. */
  | { readonly kind: 'broken'; readonly error: string }
  | {
      readonly kind: 'finished';
      readonly passed: readonly string[];
      readonly failures: readonly TestFailure[];
    };

/** The first error of a failed test. */
interface TestFailure {
  /** The error's class, such as `AssertionError`. */
  readonly name: string;
  readonly message: string;
}

/**
 * The result of one mutation test. Only `killed` (the test failed once the safety rule was removed) shows that the rule is tested.
 * `invalid` means that the mutation or its test needs repair.
 */
export interface Verdict {
  readonly kind: 'killed' | 'survived' | 'invalid';
  readonly detail: string;
}

/** Returns why the run on unmutated code cannot serve as the baseline for the test `name`, or null if it can. */
export function findBaselineProblem(run: TestRun, name: string): string | null {
  if (run.kind === 'timed-out') return 'the tests time out without the mutation';
  if (run.kind === 'broken') return `the tests do not run without the mutation: ${run.error}`;
  const [failure] = run.failures;
  if (failure !== undefined) return `a test fails without the mutation: ${failure.message}`;
  return run.passed.some((passed) => passed.includes(name)) ? null : `no test is named "${name}"`;
}

/** Judges the run of a mutant whose tests pass without the mutation. */
export function judgeMutant(run: TestRun): Verdict {
  // A timeout counts as detecting the mutation: some safety rules end a loop, so their tests never finish without them.
  if (run.kind === 'timed-out') return { kind: 'killed', detail: 'the test did not finish' };
  if (run.kind === 'broken') return { kind: 'invalid', detail: run.error };
  // A ReferenceError means that the mutation uses a renamed identifier, which would fail any test.
  const stale = run.failures.find(({ name }) => name === 'ReferenceError');
  if (stale !== undefined) return { kind: 'invalid', detail: stale.message };
  const [failure] = run.failures;
  if (failure !== undefined) return { kind: 'killed', detail: `${failure.name}: ${failure.message}` };
  return { kind: 'survived', detail: `${String(run.passed.length)} passed` };
}
