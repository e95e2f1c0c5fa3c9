import { afterEach, expect, test, vi } from 'vitest';
import { moultProgram } from './moult-program.js';
import * as definedCommand from './run-defined-command.js';

afterEach(() => void vi.restoreAllMocks());

test.each([
  ['apply prod', undefined],
  ['apply prod --backup', true],
  ['apply prod --no-backup', false],
  ['finalize prod', true],
  ['finalize prod --no-backup', false],
])('%s passes backup: %s', async (line, backup) => {
  const run = vi.spyOn(definedCommand, 'runDefinedCommand').mockResolvedValue(0);
  await moultProgram(line.split(' '), {});
  expect(run).toHaveBeenCalledOnce();
  expect(run.mock.lastCall?.[1].options['backup']).toBe(backup);
});
