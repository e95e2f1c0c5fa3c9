import { expect, onTestFinished, test, vi } from 'vitest';
import { readMachine } from './machine.js';

test.each(['1', '1\r', '"1"'])('MOULT_OFFLINE=%j prevents downloads', async (value) => {
  vi.stubEnv('MOULT_OFFLINE', value);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await readMachine('.moult')).offline).toBe(true);
});
