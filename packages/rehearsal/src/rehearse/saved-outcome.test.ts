import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CommandFailed } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { outcomeFileVariable, readOutcomeFile, sayOutcome } from '@moult/cli/internal/output';
import { buildJudgedResult, forced } from '../test-support/judged-result.js';
import { type ProgramParts, runProgram } from './program.js';

const left = { kind: 'nothing' } as const;
const error = CommandFailed.of('prerequisite-missing', 1, 'No Docker.', 'install');
const failure = { reasons: ['prerequisite-missing'], message: 'No Docker.', next: 'install', report: null };
const ignore = () => Promise.resolve();

/** Runs the command, and returns the outcome that it has saved. `repeat` runs it again with the same variables, as sudo does. */
async function readTextFile(
  choose: (repeat: (parts: Partial<ProgramParts>) => Promise<number>) => Partial<ProgramParts>,
  args: readonly string[] = [],
) {
  const folder = await mkdtemp(join(tmpdir(), 'moult-outcome-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'outcome.json');
  const run = (parts: Partial<ProgramParts>) =>
    runProgram(args, {
      environment: { [outcomeFileVariable]: file },
      seed: 1,
      out: () => undefined,
      err: () => undefined,
      rehearse: () => Promise.resolve({ kind: 'stopped', left }),
      account: { agree: ignore, cleanUp: ignore },
      ...parts,
    });
  await run(choose(run));
  return readOutcomeFile(file);
}

test.each<[string, Parameters<typeof readTextFile>[0]]>([
  ['in the bootstrap', () => ({ prepare: () => Promise.reject(error) })],
  ['in the scenario', () => ({ rehearse: () => Promise.reject(error) })],
  ['under sudo', (repeat) => ({ prepare: () => repeat({ rehearse: () => Promise.reject(error) }) })],
])('a failure %s is saved with its reasons, message and next step', async (_, choose) => {
  expect(await readTextFile(choose)).toEqual(failure);
});

test('an interruption and an invalid flag are saved with their reasons', async () => {
  expect(await readTextFile(() => ({}))).toMatchObject({ reasons: ['interrupted'] });
  expect(await readTextFile(() => ({}), ['--nonsense'])).toMatchObject({ reasons: ['invalid-input'] });
});

test('a verdict is saved with its report', async () => {
  const result = await buildJudgedResult(forced);
  expect(await readTextFile(() => ({ rehearse: () => Promise.resolve(result) }))).toMatchObject({
    reasons: [],
    report: result.outcome.report.html,
  });
});

test("the failed check of an adopted cluster's image is saved", async () => {
  const check = () => {
    sayOutcome({ lines: ['no start'], reasons: ['image-check-failed'] });
    return Promise.resolve(4);
  };
  expect(await readTextFile(() => ({ subject: () => Promise.resolve({ kind: 'adopted', check }) }))).toEqual({
    reasons: ['image-check-failed'],
    message: 'no start',
    next: null,
    report: null,
  });
});
