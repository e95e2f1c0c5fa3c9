import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BuildEvent } from '../build/events.js';
import { BuildLog } from '../build/log.js';
import { definitionSchema } from '../definition/definition.js';
import type { Machine } from '../machine/machine.js';
import { runTests } from './boot-test.js';
import { provision } from './provision.js';

let logDir: string;
beforeEach(async () => {
  logDir = await mkdtemp(join(tmpdir(), 'provision-'));
});
afterEach(() => rm(logDir, { recursive: true }));

/** A fake machine on which every script prints two lines and exits with this code. */
const machine = (code: number): Machine => ({
  name: 'nobody',
  place: () => Promise.resolve(),
  run: (_script, { onOutput }) => {
    onOutput?.('first words\n');
    onOutput?.('last words\n');
    return Promise.resolve({ ended: { kind: 'exited', code }, tail: 'first words\nlast words\n' });
  },
});

const definition = definitionSchema.parse({
  name: 'demo',
  version: 'v1',
  base: { name: 'debian-*', owners: ['amazon'] },
  provision: [{ script: 'setup.sh' }],
  tests: [{ script: 'test.sh' }],
});
const loaded = { definition, contents: new Map([['setup.sh', Buffer.from('true')]]) };

/** Runs provisioning and returns the log file's contents, the events and any error. */
async function logged(
  code: number,
  installsUpdates?: boolean,
): Promise<{ log: string; events: BuildEvent[]; failure: unknown }> {
  const events: BuildEvent[] = [];
  const log = new BuildLog(logDir, 'demo.log');
  const work = {
    loaded: { ...loaded, definition: { ...definition, installsUpdates } },
    sources: [],
    environment: {},
    log,
    watch: (event: BuildEvent) => events.push(event),
  };
  const failure = await provision(machine(code), work).catch((error: unknown) => error);
  await log[Symbol.asyncDispose]();
  return { log: await readFile(log.path, 'utf8'), events, failure };
}

test("a provisioning script's output is streamed and logged in full within its step", async () => {
  const { log, events } = await logged(0);
  expect(log).toMatch(/^== provision setup\.sh\nfirst words\nlast words\n== provision setup\.sh: \d+ ms\n$/);
  expect(events.flatMap((event) => (event.kind === 'output' ? [event.text] : []))).toEqual([
    'first words\n',
    'last words\n',
  ]);
});

test("a failed script's output is logged, and the error names the log file", async () => {
  const { log, failure } = await logged(3);
  expect(log).toContain('first words\nlast words\n');
  expect(failure).toMatchObject({
    kind: 'provisioning',
    message: `image.ts of demo v1: provision[0]: setup.sh ended with exit code 3; last output: last words (log: ${join(logDir, 'demo.log')}).`,
  });
});

test('provisioning scripts and tests of the image are run by the interpreter that they name', async () => {
  const ran: string[] = [];
  const here: Machine = {
    ...machine(0),
    run: (script) => {
      ran.push(script);
      return Promise.resolve({ ended: { kind: 'exited', code: 0 }, tail: '' });
    },
  };
  const contents = new Map([
    ['setup.sh', Buffer.from('#!/bin/bash\n[[ a == a ]]\n')],
    ['test.sh', Buffer.from('#!/usr/bin/python3 -I\n')],
  ]);
  await using log = new BuildLog(logDir, 'demo.log');
  const work = {
    loaded: { definition, contents },
    sources: [],
    environment: {},
    log,
    watch: () => undefined,
  };
  await provision(here, work);
  await runTests(here, work, definition.tests);
  expect(ran.map((script) => script.split('\n').at(-1))).toEqual([
    "exec '/bin/bash' '/run/moult-build/scripts/setup.sh'",
    expect.stringContaining('apt-wrapper'),
    "exec '/usr/bin/python3' '-I' '/run/moult-build/scripts/test.sh'",
  ]);
});

test.each([
  [true, ['install updates', 'provision setup.sh']],
  [undefined, ['provision setup.sh']],
])('with installsUpdates %s, the steps are %j', async (installsUpdates, steps) => {
  const { events } = await logged(0, installsUpdates);
  expect(events.flatMap((event) => (event.kind === 'step-done' ? event.step : []))).toEqual(steps);
});

test('a failed update fails the build', async () => {
  expect(String((await logged(100, true)).failure)).toContain("The update of the base image's packages");
});
