import { expect, test } from 'vitest';
import { atStep } from '../test-support/at-step.js';
import { pauseMs } from './pause.js';

test('while a node is down, polling starts fast and slows to once a second', async () => {
  const out = await atStep('attach-volume');
  expect([0, 1, 2, 3, 4, 60].map((pauses) => pauseMs(out, pauses))).toEqual([
    100, 200, 400, 800, 1_000, 1_000,
  ]);
});

test('a detach is polled five times a second, unless it is stuck', async () => {
  const out = await atStep('detach-volume');
  expect([0, 1, 2, 29, 30].map((pauses) => pauseMs(out, pauses))).toEqual([100, 200, 200, 200, 1_000]);
});

test('while no node is down, polling uses the normal interval', async () => {
  expect(pauseMs(await atStep('save-snapshot'), 0)).toBe(1_000);
});
