import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Command } from 'commander';
import { expect, onTestFinished, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { addClusterCommands, addDefinedCommands } from './cluster-commands.js';
import { runProgram } from './run-program.js';
import { say } from '../output/say.js';

const message = 'a message that is wider than the terminal';

test.each([
  ['apply dev', '', true],
  ['rollback dev', 'False', true],
  ['cluster upgrade orders', '', true],
  ['apply dev', '1', false],
  ['apply dev --verbose', '', false],
  ['apply dev --json', '', false],
  ['apply dev --events', '', false],
  ['status dev', '', false],
])('%s with MOULT_VERBOSE=%s is shortened: %s', async (line, MOULT_VERBOSE, isShort) => {
  const MOULT_HOME = mkdtempSync(join(tmpdir(), 'moult-short-'));
  const { columns } = process.stderr;
  process.stderr.columns = 20;
  onTestFinished(() => {
    process.stderr.columns = columns;
    rmSync(MOULT_HOME, { recursive: true });
  });
  const invocation = { args: [], environment: {}, services: [] };
  const top = new Command('moult');
  const cluster = top.command('cluster');
  addDefinedCommands(top, invocation, () => undefined);
  addClusterCommands(cluster, invocation, () => undefined);
  for (const command of [...top.commands, ...cluster.commands]) command.action(() => say(message));
  const { stderr } = await captureOutput(() =>
    runProgram(() => top, line.split(' '), undefined, { MOULT_HOME, MOULT_VERBOSE }),
  );
  expect(stderr.replaceAll(/\s+/g, ' ')).toBe(`${message} `);
  expect(stderr.includes(message)).toBe(!isShort);
  expect(readdirSync(MOULT_HOME), 'nothing was omitted, so there is no log').toEqual([]);
});
