import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type LoggedEnd, runLogged } from './logged-process.js';

let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-logged-'));
});

afterAll(() => rm(folder, { recursive: true, force: true }));

/** Runs a shell script, and interrupts it as soon as it prints a line. */
function interrupted(script: string, graceMs: number): Promise<LoggedEnd> {
  const stopping = new AbortController();
  return runLogged({
    command: ['/bin/sh', '-c', script],
    folder,
    env: {},
    log: join(folder, 'log'),
    graceMs,
    deadlineMs: 20_000,
    onStart: () => undefined,
    onLine: () => stopping.abort(),
    signal: stopping.signal,
  });
}

test('a process that exits on the interrupt counts as cancelled', async () => {
  const script = 'trap "exit 1" INT; echo begun; while :; do sleep 0.05; done';
  expect(await interrupted(script, 20_000)).toEqual({ kind: 'cancelled' });
});

test('a process that is killed externally is not reported as failed', async () => {
  const stopping = new AbortController();
  const end = await runLogged({
    command: ['/bin/sh', '-c', 'kill -9 $$'],
    folder,
    env: {},
    log: join(folder, 'log'),
    onStart: () => undefined,
    onLine: () => undefined,
    signal: stopping.signal,
    deadlineMs: 20_000,
  });
  expect(end).toEqual({ kind: 'killed' });
});

test('a process that outlasts its grace period is killed, and reported as killed', async () => {
  const script = 'trap "" INT; echo begun; while :; do sleep 0.05; done';
  expect(await interrupted(script, 500)).toEqual({ kind: 'killed' });
});

// Safety rule: on a second interrupt, Terraform aborts without saving its state.
test('an interrupted process gets no second signal at its deadline', async () => {
  const stopping = new AbortController();
  const lines: string[] = [];
  const end = await runLogged({
    command: [
      '/bin/sh',
      '-c',
      'trap "echo heard" INT; echo begun; for turn in $(seq 40); do sleep 0.1; done; exit 1',
    ],
    folder,
    env: {},
    log: join(folder, 'log'),
    onStart: () => undefined,
    onLine: (line) => {
      lines.push(line);
      stopping.abort();
    },
    signal: stopping.signal,
    deadlineMs: 3_000,
  });
  expect(end).toEqual({ kind: 'cancelled' });
  expect(lines).toEqual(['begun', 'heard']);
});
