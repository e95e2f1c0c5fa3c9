import { consulService } from '@moult/cli';
import {
  expectHalt,
  expectReasons,
  Laboratory,
  phrases,
  scripts,
  settingsWith,
  type CommandEnd,
} from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';

const { v1, v2 } = scripts.consul;

/** Engine settings with a short launch deadline, so that if EC2 has no capacity the run halts before any node is down. */
const hasty = settingsWith({ deadlinesMs: { launch: 3_000 } });

const entrySchema = z.looseObject({ seq: z.number(), fact: z.looseObject({ kind: z.string() }) });

let lab: Laboratory;

beforeAll(async () => {
  lab = await Laboratory.open(consulService, Math.floor(Math.random() * 1_000));
  const created = await lab.type([v1, 'create']);
  if (created.code !== 0) throw new Error(created.said);
}, 600_000);

afterAll(() => lab[Symbol.asyncDispose]());

/** Asks the leader whether Autopilot's removal of dead servers is currently disabled. */
async function guard(): Promise<string> {
  await using cluster = await lab.openForObservation();
  return (await cluster.observationPorts.driver.look(['consul-1', 'consul-2', 'consul-3'])).guard.kind;
}

/** The command in the output's `next:` line, without its prefix. */
function next({ said }: CommandEnd): string | undefined {
  return /^next: .*npx @moult\/(infra-v2 .*)$/m.exec(said)?.[1];
}

/**
 * The minimum time between two Ctrl-Cs (ms), because signals within 500 ms count as one. Both still arrive during one node's replacement,
 * because its bake time is 2 s.
 */
const signalGapMs = 1_000;

/** Runs `upgrade`, and sends Ctrl-C at a line that matches each pattern of `when`, in order. */
function interrupted(when: readonly RegExp[]): Promise<CommandEnd> {
  const left = [...when];
  let earliest = 0;
  return lab.type([v2, 'upgrade'], {
    onLine: (line, child) => {
      if (left[0]?.test(line) !== true) return;
      left.shift();
      const waitMs = earliest - performance.now();
      if (waitMs > 0) setTimeout(() => child.kill('SIGINT'), waitMs);
      else child.kill('SIGINT');
      earliest = performance.now() + signalGapMs;
    },
  });
}

test('aborting a halted run restores the service settings, with no node down', async () => {
  expect(await guard()).toBe('off');
  const [before, volumes] = [await lab.instances(), await lab.volumes()];
  lab.cloud.faults.add({ kind: 'capacity', name: 'full' });
  const halted = await lab.type([v2, 'upgrade'], { env: { MOULT_SETTINGS: hasty } });
  lab.cloud.faults.remove('full');
  expectHalt(halted, { step: 'launch', cause: 'deadline-exceeded' });
  expect(halted.said).toContain(' 3 s');
  expect(halted.said).toContain('InsufficientInstanceCapacity');
  expect(halted.code, halted.said).toBe(3);
  expect(next(halted)).toBe('infra-v2 resume --because "…"');
  expect(await guard()).toBe('on');

  const aborted = await lab.type([v2, 'abort', '--because', 'enough']);
  expect(aborted.said).toContain('enough');
  expectReasons(aborted, ['aborted']);
  expect(aborted.code, aborted.said).toBe(3);
  expect(await guard()).toBe('off');
  await expect.poll(() => lab.instances(), { timeout: 20_000 }).toEqual(before);
  expect(await lab.volumes()).toEqual(volumes);
}, 300_000);

test('one Ctrl-C stops when no node is down and reports that, and the same command resumes', async () => {
  const end = await interrupted([/launch .*✓/]);
  expect(end.said).toContain(phrases.stopRequested);
  expectReasons(end, ['interrupted', 'stopped-at-safe-point']);
  expect(end.code, end.said).toBe(130);
  expect(next(end)).toBe('infra-v2 upgrade');
  const status = await lab.type([v2, 'status']);
  expect(status.said).toContain(`3 of 3 ${phrases.healthyVoters}`);
}, 300_000);

test('Ctrl-C twice stops at once, with everything in the journal', async () => {
  const end = await interrupted([/take-down .*✓/, /snapshot-volume .*✓/]);
  expect(end.said).toMatch(new RegExp(`^${phrases.resuming} upgrade .*infra-v2`, 'm'));
  expect(end.said).toContain(phrases.stoppingNow);
  expectReasons(end, ['interrupted', 'stopped-at-once']);
  expect(end.code, end.said).toBe(130);
  expect(next(end)).toBe('infra-v2 upgrade');
}, 300_000);

test('a pause from another process stops the runner when no node is down, and the journal has the reason', async () => {
  let pause: Promise<CommandEnd> | undefined;
  const end = await lab.type([v2, 'upgrade'], {
    onLine: (line) => {
      if (/start-service .*✓/.test(line)) pause ??= lab.type([v2, 'pause', '--because', 'lunch']);
    },
  });
  expect((await pause)?.said).toContain('lunch');
  expect((await pause)?.code).toBe(0);
  expectReasons(end, ['paused']);
  expect(end.said).toContain('lunch');
  expect(end.code, end.said).toBe(3);
  expect(next(end)).toBe('infra-v2 resume --because "…"');

  const { data, code } = await lab.type([v2, 'journal', '--json']);
  expect(code).toBe(0);
  const entries = data
    .trimEnd()
    .split('\n')
    .map((line) => entrySchema.parse(JSON.parse(line)));
  expect(entries.map(({ seq }) => seq)).toEqual(entries.map((_, at) => at));
  expect(entries.map(({ fact }) => fact.kind)).toContain('paused');
}, 300_000);

test('a journal is followed until the run that is resumed has finished', async () => {
  const following = lab.type([v2, 'journal', '--follow']);
  const end = await lab.type([v2, 'resume', '--because', 'back from lunch']);
  const writes = new RegExp(`^${phrases.writesMeanwhile} [1-9]\\d* .* \\d+ .* [\\d.]+ s$`, 'm');
  expect(end.said).toMatch(writes);
  expect(end.code, end.said).toBe(0);
  await lab.expectConverged();
  const followed = await following;
  expect(followed.code).toBe(0);
  const lines = followed.data.trimEnd().split('\n');
  expect(lines.filter((line) => / resumed .*back from lunch/.test(line))).toHaveLength(1);
  expect(lines.at(-1)).toMatch(/ finished /);
  // Each journal entry is printed once, whether it was written before or while the command followed the journal.
  const all = (await lab.type([v2, 'journal'])).data;
  expect(followed.data).toBe(all);
  process.stdout.write(`${writes.exec(end.said)?.[0] ?? ''}\n`);
}, 600_000);
