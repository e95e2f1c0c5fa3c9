import { expect, test } from 'vitest';
import { runPromtool } from './prometheus.js';

test('the shipped alert rules pass their tests', async () => {
  const { exitCode, output } = await runPromtool(['test', 'rules', 'alerts.test.yml']);
  expect([exitCode, output]).toEqual([0, expect.stringContaining('SUCCESS')]);
});
