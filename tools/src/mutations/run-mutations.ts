import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { applyMutation, type Mutation } from './mutation.js';
import type { TestRunner } from './test-runner.js';
import { findBaselineProblem, judgeMutant, type TestRun, type Verdict } from './verdict.js';

type Runner = Pick<TestRunner, 'invalidate' | 'run'>;

/** Applies the mutations to the workspace in `copy`, one at a time, and yields the verdict for each. */
export async function* runMutations(
  copy: string,
  runner: Runner,
  mutations: readonly Mutation[],
): AsyncGenerator<{ readonly mutation: Mutation; readonly verdict: Verdict }> {
  const baselines = new Map<string, TestRun>();
  for (const mutation of mutations) {
    const [file, name] = mutation.test;
    const names = mutations.filter(({ test }) => test[0] === file).map(({ test }) => test[1]);
    const baseline = baselines.get(file) ?? (await runner.run(file, names));
    baselines.set(file, baseline);
    const problem = findBaselineProblem(baseline, name);
    const verdict: Verdict =
      problem === null ? await runMutant(copy, runner, mutation) : { kind: 'invalid', detail: problem };
    yield { mutation, verdict };
  }
}

async function runMutant(copy: string, runner: Runner, mutation: Mutation): Promise<Verdict> {
  const { file, test } = mutation;
  const original = await readFile(join(copy, file), 'utf8');
  const mutant = applyMutation(original, mutation);
  if (mutant === null) return { kind: 'invalid', detail: `the code does not occur exactly once in ${file}` };
  const write = async (source: string): Promise<void> => {
    await writeFile(join(copy, file), source);
    runner.invalidate(file);
  };
  await write(mutant);
  try {
    return judgeMutant(await runner.run(test[0], [test[1]]));
  } finally {
    await write(original);
  }
}
