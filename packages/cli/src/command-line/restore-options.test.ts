import { expect, test } from 'vitest';
import { captureOutput } from '../testing/capture-output.js';
import { moultProgram } from './moult-program.js';

async function isConflict(...options: readonly string[]): Promise<boolean> {
  const args = ['restore', 'scratch', '--to', '2026-01-31T14:05:00Z', ...options];
  return JSON.stringify(await captureOutput(() => moultProgram(args, {}))).includes('cannot be used with');
}

test('a point in time combines with another environment, and not with a survivor', async () => {
  expect(await isConflict('--from', 'prod')).toBe(false);
  expect(await isConflict('--from-survivor')).toBe(true);
});
