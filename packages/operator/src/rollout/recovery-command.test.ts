import { expect, test } from 'vitest';
import { commandHints } from '../render/command-hints.js';
import { recoveryCommand } from './recovery-command.js';

test('the command that completes a rollback may be a function of the release, as in released programs', () => {
  const context = { release: 'new', typed: commandHints('new', 'status', 'bin') };
  const finishRollback = (release: string): string => `finish ${release}`;
  const command = recoveryCommand({ intent: 'rollback', release: 'old' }, { ...context, finishRollback });
  expect(command).toBe('finish old');
});
