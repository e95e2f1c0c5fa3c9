import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';

/** The numbers of passed and failed checks. */
export interface Tally {
  readonly passed: number;
  readonly failed: number;
}

/** The output of Vitest's JSON reporter. A file that fails to load has no tests, but still counts as failed. */
const results = z.object({
  numPassedTests: z.number(),
  numFailedTests: z.number(),
  testResults: z.array(
    z.object({
      name: z.string(),
      status: z.string(),
      startTime: z.number().default(0),
      endTime: z.number().default(0),
      message: z.string().default(''),
      assertionResults: z.array(
        z.object({
          status: z.string(),
          fullName: z.string(),
          failureMessages: z.array(z.string()).nullish(),
        }),
      ),
    }),
  ),
});

/** One failure, for the summary at the end of the output. */
export interface Failure {
  /** The test's name, or a placeholder if the file could not be loaded. */
  readonly name: string;
  /** The test's file, as vitest wrote it. */
  readonly file: string;
  /** The start and end of the error. */
  readonly why: string;
}

/**
 * The most lines of an error that the summary repeats. Half come from its end, where a failed command prints its reason. The job's log has
 * all of it.
 */
const maxErrorLines = 24;

/** The maximum length of an error line in the summary (characters). A longer line is truncated at its start. */
const maxErrorLineLength = 1_500;

/** Counts the tests in a Vitest result file. An invalid file was cut off, so it counts as one failure. */
export function tallyOf(json: string): Tally {
  const parsed = results.safeParse(parse(json));
  if (!parsed.success) return { passed: 0, failed: 1 };
  const { numPassedTests, numFailedTests, testResults } = parsed.data;
  const unloaded = testResults.filter(
    (file) => file.status === 'failed' && file.assertionResults.every((test) => test.status !== 'failed'),
  );
  return { passed: numPassedTests, failed: numFailedTests + unloaded.length };
}

/** The failures in a Vitest result file; none if the file is invalid. */
export function failuresOf(json: string): Failure[] {
  const parsed = results.safeParse(parse(json));
  if (!parsed.success) return [];
  return parsed.data.testResults.flatMap(({ name: file, status, message, assertionResults }) => {
    if (status === 'failed' && assertionResults.every((test) => test.status !== 'failed'))
      return [{ name: 'the file itself', file, why: gist(message) }];
    return assertionResults
      .filter((test) => test.status === 'failed')
      .map(({ fullName, failureMessages }) => ({
        name: fullName,
        file,
        why: gist((failureMessages ?? []).join('\n')),
      }));
  });
}

/** How long the tests of each file in a vitest result file took, without the time to load the file. */
export function timesOf(json: string): { readonly file: string; readonly seconds: number }[] {
  const files = results.safeParse(parse(json)).data?.testResults ?? [];
  return files.map(({ name, startTime, endTime }) => ({ file: name, seconds: (endTime - startTime) / 1000 }));
}

/**
 * The tally of a job. A command that failed without a failed test (a crash, a deadline, a lint error) counts as one
 * failure, so that it can never hide behind the tests that passed before it.
 */
export function jobTally(commandSucceeded: boolean, tests: readonly Tally[] | undefined): Tally {
  const counted = sum(tests ?? []);
  // A job in which no test ran fails, because its files moved or every test was skipped.
  const shown = tests === undefined ? { passed: 1, failed: 0 } : counted;
  if (commandSucceeded && shown.passed + shown.failed > 0) return shown;
  return { passed: counted.passed, failed: Math.max(1, counted.failed) };
}

/** Adds tallies up. */
export function sum(tallies: readonly Tally[]): Tally {
  return tallies.reduce(
    (total, { passed, failed }) => ({ passed: total.passed + passed, failed: total.failed + failed }),
    { passed: 0, failed: 0 },
  );
}

/** The beginning and the end of an error or a log, without colours. */
export function gist(text: string): string {
  const whole = stripVTControlCharacters(text).trimEnd().split('\n');
  const lines = whole.map((line) =>
    line.length > maxErrorLineLength ? `…${line.slice(-maxErrorLineLength)}` : line,
  );
  if (lines.length <= maxErrorLines) return lines.join('\n');
  const half = maxErrorLines / 2;
  const left = `… ${String(lines.length - maxErrorLines)} more lines …`;
  return [...lines.slice(0, half), left, ...lines.slice(-half)].join('\n');
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
