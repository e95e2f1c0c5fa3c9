// @module-tag programs
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { HookOptions } from '../../account/settings/define-cluster.js';
import { CheckedRun } from '../../testing/checked-run.js';
import { hookCheck } from './hook.js';

vi.setConfig({ testTimeout: 60_000 });

let folder: string;
let file: string;
let run: CheckedRun;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-hook-'));
  file = join(folder, 'a file');
  run = new CheckedRun();
});
afterEach(() => rm(folder, { recursive: true }));

/** A shell script as a hook. `$1` is the test's file. */
const hook = (on: HookOptions['on'], script: string, more: Partial<HookOptions> = {}) =>
  hookCheck(
    { name: 'test', on, command: ['sh', '-c', script, 'sh', file], ...more },
    { environment: 'prod', cluster: 'orders' },
  );

const received = () =>
  readFileSync(file, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { event: string; node?: { name: string } });

test('a hook receives every event as JSON, in order', async () => {
  const all = hook(['run-start', 'before-node', 'after-node', 'run-halt', 'run-end'], 'cat >> "$1"');
  expect(await run.run([all])).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(received().map(({ event, node }) => `${event} ${node?.name ?? ''}`.trim())).toEqual([
    'run-start',
    ...(await run.replaced()).flatMap((node) => [`before-node ${node}`, `after-node ${node}`]),
    'run-end',
  ]);
  expect(received()[2]).toMatchObject({
    version: 1,
    environment: 'prod',
    cluster: 'orders',
    intent: 'upgrade',
    image: 'ami-2',
    replaced: ['kv-1'],
    node: { name: 'kv-1', address: '10.77.0.20', zone: 'zone-a' },
  });
  expect(received().at(-1)).toMatchObject({ outcome: 'done' });
  expect(run.aftermath()).toEqual([]);
});

test('a failing hook pauses the run with its output, is notified as a halt, and runs again on resume', async () => {
  const failing = hook(
    ['after-node'],
    'test -e "$1" || { printf "\\033[31merror rate\\r\\n7%%" >&2; exit 3; }',
  );
  const chat = { ...hook(['run-halt'], 'cat >> "$1"'), name: 'hook chat' };
  const because = 'hook test (after-node kv-1): exit code 3: error rate 7%';
  expect(await run.run([failing, chat])).toMatchObject({ kind: 'paused', because });
  expect([await run.replaced(), run.problems()]).toEqual([['kv-1'], []]);
  expect(received()).toMatchObject([{ event: 'run-halt', outcome: 'paused', reason: because }]);
  await run.scenario.ask('resume', 'fixed');
  expect(await run.run([failing, chat])).toMatchObject({ kind: 'finished' });
});

test('exit code 75 repeats the hook until it passes, or until its wait time is over', async () => {
  const third = hook(['before-node'], 'echo >> "$1"; test "$(wc -l < "$1")" -ge 3 || exit 75');
  expect(await run.run([third])).toMatchObject({ kind: 'finished' });
  expect(readFileSync(file, 'utf8')).toHaveLength(5);
  const never = await new CheckedRun().run([hook(['before-node'], 'exit 75', { waitMinutes: 1 })]);
  expect(never).toMatchObject({
    kind: 'paused',
    because: expect.stringContaining('still waiting') as unknown,
  });
});

test('a hanging hook pauses the run, and is killed with its children even if they ignore SIGTERM', async () => {
  const hanging = hook(
    ['after-node'],
    'trap "" TERM; sleep 600 & echo $! > "$1.new"; mv "$1.new" "$1"; wait',
  );
  run.isHanging = () => existsSync(file);
  const end = await run.run([hanging]);
  expect(end).toMatchObject({
    kind: 'paused',
    because: expect.stringContaining('no result within') as unknown,
  });
  expect([await run.replaced(), run.problems()]).toEqual([['kv-1'], []]);
  const stat = `/proc/${readFileSync(file, 'utf8').trim()}/stat`;
  const isAlive = () => existsSync(stat) && !readFileSync(stat, 'utf8').includes(') Z');
  await expect.poll(isAlive, { timeout: 30_000 }).toBe(false);
});

test('of a flood of output, only the end is journaled', async () => {
  const flooding = hook(['before-node'], 'yes | head -c 20000000; echo last line');
  expect(await run.run([flooding])).toMatchObject({ kind: 'finished' });
  const says = (await run.facts()).flatMap((fact) => (fact.kind === 'checked' ? [fact.says] : []));
  expect(says).toHaveLength(3);
  for (const text of says) expect(text).toMatch(/^exit code 0: (y ){1,200}last line$/);
});

test('a missing program pauses a run at a node, and is ignored as a notification', async () => {
  const missing = (on: HookOptions['on']) => [hook(on, '', { command: [join(folder, 'missing')] })];
  const end = await run.run(missing(['before-node']));
  expect(end).toMatchObject({ kind: 'paused', because: expect.stringContaining('ENOENT') as unknown });
  expect(await run.replaced()).toEqual([]);
  expect(await new CheckedRun().run(missing(['run-start', 'run-end']))).toMatchObject({ outcome: 'done' });
});
