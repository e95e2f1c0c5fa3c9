import { CommandFailed } from '@moult/service';
import type { BackupCommand } from './backup.js';

/** Parses the operands of `backup`, and its options. Throws {@link CommandFailed} (1) if they are invalid. Pure. */
export function parseBackupCommand(
  [verb, id, ...more]: readonly string[],
  { keepDays, keepSsh }: Omit<Extract<BackupCommand, { does: 'take' }>, 'does'> = {},
): BackupCommand {
  if (verb === 'list' && id === undefined) return { does: 'list' };
  if (verb === 'delete' && id !== undefined && more.length === 0) return { does: 'delete', id };
  if (verb !== undefined)
    throw CommandFailed.of('invalid-input', 1, 'Use backup, backup list or backup delete ID.');
  return { does: 'take', keepDays, keepSsh };
}
