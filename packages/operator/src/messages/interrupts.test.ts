import { expect, test } from 'vitest';
import { createInterrupts } from './interrupts.js';

test('the first interrupt stops at a named safe point, the second immediately, and the third only prints a notice', async () => {
  const said: string[] = [];
  let now = 0;
  const interrupts = createInterrupts(
    (line) => said.push(line),
    () => (now += 1000),
  );
  const applying = (): Promise<void> => {
    interrupts.heard();
    expect(interrupts.readStopRequest()).toBe('safe-point');
    expect([interrupts.first.aborted, interrupts.second.aborted]).toEqual([true, false]);
    return Promise.resolve();
  };
  await interrupts.until('when no node is out', () =>
    interrupts.until('when Terraform has applied its plan', applying),
  );
  interrupts.heard();
  expect(interrupts.readStopRequest()).toBe('now');
  expect(interrupts.second.aborted).toBe(true);
  interrupts.heard();
  expect(said).toEqual([
    'stopping when Terraform has applied its plan; press Ctrl-C again to stop now.',
    'stopping now: only calls in progress finish. To resume, run the same command again.',
    'already stopping: calls in progress finish, and no new ones start.',
  ]);
});

test('a safe point is no longer named after its work has ended or failed', async () => {
  const said: string[] = [];
  const interrupts = createInterrupts((line) => said.push(line));
  const fails = interrupts.until('when no node is out', () => Promise.reject(new Error('no')));
  await expect(fails).rejects.toThrow('no');
  interrupts.heard();
  expect(said[0]).toBe('stopping at the next safe point; press Ctrl-C again to stop now.');
});

test('one Ctrl-C that is delivered twice, as under npx, counts once; a later one counts again', () => {
  const said: string[] = [];
  let now = 0;
  const interrupts = createInterrupts(
    (line) => said.push(line),
    () => now,
  );
  interrupts.heard();
  now = 20;
  interrupts.heard();
  expect(interrupts.readStopRequest()).toBe('safe-point');
  now = 900;
  interrupts.heard();
  now = 910;
  interrupts.heard();
  expect(interrupts.readStopRequest()).toBe('now');
  expect(said.map((line) => line.split(' ').slice(0, 2).join(' '))).toEqual(['stopping at', 'stopping now:']);
});
