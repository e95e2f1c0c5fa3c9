import { expect, test } from 'vitest';
import { isOver, lifeMs, parseRunName, type Run, runName } from './run-name.js';

const now = 1_780_000_000_000;
const world = { now, here: 'builder', lives: (pid: number) => pid === 1 };
const run: Run = { started: now - 1_000, pid: 1, host: 'builder' };

// Safety rule: cleanup must not remove the resources of a run that is still in progress.
test.each<[string, Run, boolean]>([
  ['with a live local process is not over', run, false],
  ['with a dead local process is over', { ...run, pid: 2 }, true],
  ['of another host is not over before it expires', { ...run, pid: 2, host: 'laptop' }, false],
  ['is over after it expires, on any host', { ...run, host: 'laptop', started: now - lifeMs - 1 }, true],
])('a run %s', (_, one, over) => {
  expect(isOver(one, world)).toBe(over);
});

test('a run name round-trips, and other text is not parsed as a run', () => {
  expect(parseRunName(runName(run))).toEqual(run);
  for (const text of ['', '1780000000000-1', 'x-1-builder', '1780000000000-1-a/b'])
    expect(parseRunName(text)).toBeUndefined();
});
