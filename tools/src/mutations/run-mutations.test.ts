import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { Mutation } from './mutation.js';
import { runMutations } from './run-mutations.js';
import type { TestRun } from './verdict.js';

const source = 'if (isSafe) remove();';
const mutation: Mutation = {
  rule: 'r',
  file: 'a.ts',
  find: 'isSafe',
  put: 'true',
  test: ['a.test.ts', 'keeps'],
};
const passed: TestRun = { kind: 'finished', passed: ['keeps the data'], failures: [] };
const failed = (name: string): TestRun => ({
  kind: 'finished',
  passed: [],
  failures: [{ name, message: '' }],
});

/** Runs mutations against a fake runner, and returns the verdicts and the source that each test run saw. */
async function run(results: { baseline: TestRun; mutant: TestRun }, mutations = [mutation]) {
  const copy = mkdtempSync(join(tmpdir(), 'moult-mutations-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  writeFileSync(join(copy, 'a.ts'), source);
  // Like Vite, the fake test runner caches the source file, and sees a change only after `invalidate`.
  let cached = source;
  const seen: string[] = [];
  const runner = {
    invalidate: (file: string) => void (cached = readFileSync(join(copy, file), 'utf8')),
    run: () => {
      seen.push(cached);
      return Promise.resolve(cached === source ? results.baseline : results.mutant);
    },
  };
  const verdicts: string[] = [];
  for await (const { verdict } of runMutations(copy, runner, mutations)) verdicts.push(verdict.kind);
  return { verdicts, seen, finalSource: cached };
}

test.each<[string, string, TestRun]>([
  ['killed', 'its test fails', failed('AssertionError')],
  ['killed', 'its test never finishes', { kind: 'timed-out' }],
  ['survived', 'its test passes', passed],
  ['invalid', 'it does not load', { kind: 'broken', error: 'Unexpected token' }],
  ['invalid', 'it uses an undefined identifier', failed('ReferenceError')],
])('the verdict on a mutant is %s if %s', async (verdict, _, mutant) => {
  expect((await run({ baseline: passed, mutant })).verdicts).toEqual([verdict]);
});

test.each<[string, TestRun]>([
  ['fails', failed('AssertionError')],
  ['times out', { kind: 'timed-out' }],
  ['does not exist', { ...passed, passed: ['another test'] }],
])('a mutation is invalid if its test %s without it', async (_, baseline) => {
  expect((await run({ baseline, mutant: failed('AssertionError') })).verdicts).toEqual(['invalid']);
});

test.each(['isGone', '('])('a mutation is invalid unless its code occurs exactly once: %s', async (find) => {
  const { verdicts } = await run({ baseline: passed, mutant: failed('Error') }, [{ ...mutation, find }]);
  expect(verdicts).toEqual(['invalid']);
});

test('each mutant is tested alone, after one baseline run, and the source is restored', async () => {
  const second = { ...mutation, find: 'remove()', put: 'keep()' };
  expect(await run({ baseline: passed, mutant: passed }, [mutation, second])).toMatchObject({
    seen: [source, 'if (true) remove();', 'if (isSafe) keep();'],
    finalSource: source,
  });
});
