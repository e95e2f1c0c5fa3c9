import { afterEach, expect, test, vi } from 'vitest';
import { moultProgram } from './moult-program.js';
import * as runner from './run-command.js';

afterEach(() => void vi.restoreAllMocks());

test.each([
  ['apply prod', undefined],
  ['apply prod --backup', true],
  ['apply prod --no-backup', false],
  ['finalize prod', true],
  ['finalize prod --no-backup', false],
])('%s passes backup: %s', async (line, backup) => {
  const run = vi.spyOn(runner, 'runOnDefinition').mockResolvedValue(0);
  await moultProgram(line.split(' '), {});
  expect(run).toHaveBeenCalledOnce();
  expect(run.mock.lastCall?.[0].options['backup']).toBe(backup);
});
