// @module-tag programs
import { expect, test } from 'vitest';
import { runInside } from './run-inside.js';

test('a program receives its variables, and its exit code is returned as a shell does', async () => {
  expect(await runInside(['/bin/sh', '-c', 'exit $CODE'], { CODE: '7' })).toBe(7);
  expect(await runInside(['/bin/sh', '-c', 'kill -TERM $$'], {})).toBe(143);
});

test('a program that is not installed is named', async () => {
  await expect(runInside(['no-such-program'], {})).rejects.toThrow(/^no-such-program cannot be started: /);
});
