// @module-tag programs
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { commandHints } from '@moult/operator/internal';
import type { RunEvent } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { CommandFailed } from '@moult/service';
import { Command } from 'commander';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type CapturedOutput, captureOutput } from '../testing/capture-output.js';
import { type CommandEvent, commandEventSchema, commandResultSchema } from './command-events.js';
import { eventBody } from './json-output.js';
import { moultProgram } from './moult-program.js';
import { eventsOption, resultOption } from './output-options.js';
import { runProgram } from './run-program.js';
import { runSetupProgram } from './setup-program.js';
import { say, recordResult, printJson, sayOutcome } from '../output/say.js';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-json-'));
  vi.spyOn(process, 'cwd').mockReturnValue(folder);
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(folder, { recursive: true });
});

const moult = (line: string): Promise<CapturedOutput> =>
  captureOutput(() => moultProgram(line.split(' '), {}));

const resultOf = ({ stdout }: CapturedOutput) => commandResultSchema.parse(JSON.parse(stdout));

const eventsOf = ({ stdout }: CapturedOutput): CommandEvent[] =>
  stdout
    .trimEnd()
    .split('\n')
    .map((line) => commandEventSchema.parse(JSON.parse(line)));

/** Runs `work` as a command that supports `--json` and `--events`, and captures its output. */
function longCommand(flag: string, work: () => number, interrupt?: AbortSignal): Promise<CapturedOutput> {
  const build = (ended: (code: number) => void): Command =>
    new Command('program').addCommand(
      new Command('work')
        .addOption(resultOption)
        .addOption(eventsOption)
        .action(() => ended(work())),
    );
  return captureOutput(() => runProgram(build, ['work', flag], interrupt));
}

test('a successful command prints one result document, and its messages stay on standard error', async () => {
  const output = await moult('init etcd --json');
  expect(JSON.parse(output.stdout)).toEqual({
    version: 1,
    command: 'init',
    exitCode: 0,
    reasons: [],
    message: 'wrote moult.config.ts',
    next: 'npx moult rehearse',
    data: { files: ['moult.config.ts'] },
  });
  expect(output.stderr).toBe('wrote moult.config.ts\nnext: npx moult rehearse\n');
});

test.each([
  ['apply', 'prod'],
  ['destroy', 'prod'],
  ['build', 'prod --script install.sh'],
  ['cluster upgrade', 'orders --cloud unknown'],
  ['report open', 'missing.json'],
  ['service check', 'unknown'],
])(
  'a failed %s prints its result, with the same messages and exit code as without --json',
  async (command, rest) => {
    const plain = await moult(`${command} ${rest}`);
    const output = await moult(`${command} ${rest} --json`);
    expect({ ...output, stdout: '' }).toEqual(plain);
    const { message, ...result } = resultOf(output);
    expect(result).toMatchObject({ command, exitCode: 1, data: null });
    expect(output.stderr).toContain(`${String(message)}\nreason: ${result.reasons.join()}\n`);
  },
);

test.each(['cluster pause orders --json', 'init --ci unknown --json', 'apply prod --unknown --json'])(
  'the usage error in %s is a result',
  async (line) => {
    const output = await moult(line);
    expect(resultOf(output)).toMatchObject({ exitCode: 1, reasons: ['invalid-input'] });
    expect(output.stderr).toContain(resultOf(output).message);
  },
);

test('help is not a result', async () => {
  expect(await moult('apply --json --help')).toEqual(await moult('apply --help'));
});

test('a command with a document of its own prints only that document', async () => {
  expect(await moult('service schema --json')).toEqual(await moult('service schema'));
});

test.each(['plan', 'status', 'journal', 'outputs', 'policy'])(
  'a refused %s prints the result in place of its own document',
  async (command) => {
    const output = await moult(`${command} prod --json`);
    expect({ ...output, stdout: '' }).toEqual(await moult(`${command} prod`));
    expect(resultOf(output)).toMatchObject({ command, exitCode: 1, reasons: ['invalid-definition'] });
  },
);

test('service check names the description that it validated', async () => {
  expect(resultOf(await moult('service check valkey --json'))).toMatchObject({
    exitCode: 0,
    data: { service: 'valkey' },
  });
});

test('the events of a failed command end with its result', async () => {
  const output = await captureOutput(() =>
    runSetupProgram(['create', '--region', '', '--events', '--json'], {}),
  );
  expect(eventsOf(output)).toMatchObject([
    { type: 'started', command: 'create' },
    { type: 'result', exitCode: 1, reasons: ['invalid-input'] },
  ]);
});

test('the message of an error has all of its sentences, and quoted text cannot add a reason', async () => {
  const output = await longCommand('--json', () => {
    throw CommandFailed.of(['disk-full', 'no-quorum'], 4, ['First\nreason: busy', 'Second.'], 'moult status');
  });
  expect(resultOf(output)).toMatchObject({
    exitCode: 4,
    reasons: ['disk-full', 'no-quorum'],
    message: 'First\nreason: busy\nSecond.',
    next: 'moult status',
  });
});

test('a run that stops without an error has its reasons and the next command', async () => {
  const hints = commandHints('infra-v2', 'upgrade', 'bin');
  const output = await longCommand('--json', () => {
    const reasons = ['interrupted', 'stopped-at-safe-point'] as const;
    sayOutcome({
      lines: ['stopped at a safe point: the run has left no node out.'],
      reasons,
      next: hints.again,
    });
    say('report: report.html');
    return 130;
  });
  expect(resultOf(output)).toMatchObject({
    exitCode: 130,
    reasons: ['interrupted', 'stopped-at-safe-point'],
    message: 'stopped at a safe point: the run has left no node out.',
    next: hints.again.text,
  });
});

test('the result of an interrupted build has the exit code of the process', async () => {
  const output = await longCommand('--json', () => 1, AbortSignal.abort());
  expect([output.code, resultOf(output).exitCode]).toEqual([130, 130]);
});

test("with --events, a command's own document and all of its runs are the data of the result", async () => {
  const output = await longCommand('--events', () => {
    recordResult({ runs: [{ id: 'upgrade' }] });
    recordResult({ runs: [{ id: 'rollback' }] });
    printJson({ cluster: 'orders' });
    return 0;
  });
  expect(eventsOf(output).slice(1)).toMatchObject([
    { type: 'result', data: { runs: [{ id: 'upgrade' }, { id: 'rollback' }], cluster: 'orders' } },
  ]);
});

test('the events of a simulated upgrade match the schema, and include its whole journal', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const heard: RunEvent[] = [];
  await scenario.runToEnd(await scenario.mustPlan('upgrade', '2'), [], (event) => void heard.push(event));
  const bodies = heard.flatMap((event) => eventBody(event) ?? []);
  const events = bodies.map((body) => ({ version: 1, time: new Date(0).toISOString(), ...body }));
  expect(events.map((event) => commandEventSchema.parse(event))).toEqual(events);
  expect(bodies.map(({ type }) => type)).toContain('waiting');
  expect(bodies.flatMap((body) => (body.type === 'journal' ? [body.entry] : []))).toEqual(
    await scenario.world.journal.read(0),
  );
});
