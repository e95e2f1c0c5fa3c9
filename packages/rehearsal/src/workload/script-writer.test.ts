import type { Readable } from 'node:stream';
import type { CommandExit } from '@moult/aws/internal';
import { measureAvailability } from '@moult/history-checker';
import { isAcknowledgedWrite } from '@moult/history-checker/internal';
import { FakeClock } from '@moult/operator/internal/traffic/testing';
import { expect, test } from 'vitest';
import { standstills } from '../traffic/observable-gaps.js';
import { firstWriteMs, ScriptWriter } from './script-writer.js';
import type { ScriptRun } from './scripts.js';

/** A writer whose script is played by the test. The script acknowledges every key at once while `isAnswering` is set. */
class Scene {
  readonly clock = new FakeClock();
  readonly keys: string[] = [];
  readonly writer: ScriptWriter;
  isAnswering: boolean;
  exitsAtEndOfInput = true;
  starts = 0;
  print: (line: string) => boolean = () => false;
  exit: (code: number) => void = () => undefined;

  constructor({ isAnswering = true, longestMs = 3_600_000 } = {}) {
    this.isAnswering = isAnswering;
    const runner = {
      run: (_: string, run: ScriptRun) => this.#run(run),
      describeOutput: () => 'last output: no route',
    };
    this.writer = new ScriptWriter({
      runner,
      clock: this.clock,
      prefix: 'p-',
      longestMs,
      onAcknowledged: () => undefined,
    });
  }

  #run({ input, onLine, signal }: ScriptRun): Promise<CommandExit> {
    this.starts += 1;
    this.print = onLine;
    return new Promise((resolve, reject) => {
      this.exit = (code) => resolve({ kind: 'exited', code });
      signal.onabort = () => reject(new Error('abandoned'));
      (input as Readable)
        .on('end', () => this.exitsAtEndOfInput && this.exit(0))
        .on('data', (bytes: Buffer) => {
          const keys = bytes.toString().trim().split('\n');
          this.keys.push(...keys);
          if (this.isAnswering) for (const key of keys) onLine(`ok ${key}`);
        });
    });
  }

  async listAcknowledged(): Promise<readonly string[]> {
    return (await this.writer.stop()).operations.filter(isAcknowledgedWrite).map(({ key }) => key);
  }
}

test('a fast script gets forty distinct keys a second', async () => {
  const scene = new Scene();
  await scene.clock.pass(999);
  expect(new Set(scene.keys).size).toBe(40);
  expect(await scene.listAcknowledged()).toEqual(scene.keys);
});

test('the measurement begins at the first acknowledgement', async () => {
  const scene = new Scene({ isAnswering: false });
  const started = scene.clock.now();
  const begun = scene.writer.awaitFirstWrite();
  await scene.clock.pass(30_000);
  scene.print('ok p-0000000');
  await begun;
  expect((await scene.writer.stop()).schedule.from).toBe(started + 30_000);
});

test('a write pause slows the keys, is measured in full, and is no stall of the clients', async () => {
  const scene = new Scene();
  await scene.clock.pass(1_000);
  scene.isAnswering = false;
  const before = scene.keys.length;
  await scene.clock.pass(12_000);
  expect(scene.keys.length - before).toBeLessThan(4 * 12 + 5);
  scene.isAnswering = true;
  await scene.clock.pass(1_000);
  const record = await scene.writer.stop();
  const { verdict, longestGap } = measureAvailability(record.operations, { ...record, maxGapMs: 10_000 });
  expect(verdict.kind).toBe('exceeded');
  expect(longestGap.ms).toBeGreaterThanOrEqual(12_000);
  expect(standstills(record)).toEqual([]);
});

test('only "ok" with a key that was sent is an acknowledgement', async () => {
  const scene = new Scene({ isAnswering: false });
  await scene.clock.pass(100);
  const lines = ['no p-0000000', 'p-0000001', 'ok p-9999999', 'ok p-0000002 not', 'ok p-0000003'];
  expect(lines.map((line) => scene.print(line))).toEqual([false, false, false, false, true]);
  expect(await scene.listAcknowledged()).toEqual(['p-0000003']);
});

test('an acknowledgement after the end of the input counts, and a script that does not exit is abandoned', async () => {
  const scene = new Scene({ isAnswering: false });
  scene.exitsAtEndOfInput = false;
  await scene.clock.pass(5_000);
  const acknowledged = scene.listAcknowledged();
  await scene.clock.pass(9_000);
  scene.print('ok p-0000001');
  await scene.clock.pass(1_000);
  expect(await acknowledged).toEqual(['p-0000001']);
});

test('a script that exits is restarted, and the record says so', async () => {
  const scene = new Scene();
  await scene.clock.pass(100);
  scene.exit(7);
  await scene.clock.pass(1_000);
  const { operations, scriptStatus } = await scene.writer.stop();
  expect(operations.filter(isAcknowledgedWrite).length).toBeGreaterThan(20);
  expect(scriptStatus).toBe('workload.write ended once, and last exited with code 7; last output: no route');
});

test('a script that acknowledges nothing fails with its name and last output', async () => {
  const scene = new Scene({ isAnswering: false });
  const begun = scene.writer.awaitFirstWrite().catch(String);
  await scene.clock.pass(firstWriteMs);
  expect(await begun).toMatch(/No write was acknowledged: workload\.write .*no route/);
});

test('a script that keeps exiting fails long before that deadline', async () => {
  const scene = new Scene({ isAnswering: false });
  const begun = scene.writer.awaitFirstWrite().catch(String);
  for (let tries = 0; tries < 25; tries += 1) {
    scene.exit(127);
    await scene.clock.pass(500);
  }
  expect(await begun).toContain('exited with code 127');
  expect(scene.starts).toBe(20);
});

test('the record ends when the keys stop at their limit', async () => {
  const scene = new Scene({ longestMs: 1_000 });
  await scene.clock.pass(5_000);
  const { from, to } = (await scene.writer.stop()).schedule;
  expect(to - from).toBe(1_000);
});
