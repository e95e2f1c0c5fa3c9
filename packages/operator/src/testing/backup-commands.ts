import { BackupAccount } from './backup-account.js';
import { runCommand } from './run-commands.js';
import { backupCommand } from '../commands/backup/index.js';
import type { BackupList } from '../commands/backup/run.js';

/** Runs the command `backup` with these operands, and returns its result. */
export function runBackup(
  { session }: Pick<BackupAccount, 'session'>,
  operands: string[] = [],
  confirm: () => Promise<boolean> = () => Promise.resolve(true),
): Promise<unknown> {
  return runCommand(backupCommand, session, { what: operands }, confirm);
}

/** The IDs that `backup list` prints. */
export async function listIds(account: Pick<BackupAccount, 'session'>): Promise<readonly string[]> {
  return ((await runBackup(account, ['list'])) as BackupList).backups.map(({ id }) => id);
}

/** Creates an account with one backup, and no recorded steps. */
export async function createWithBackup(): Promise<BackupAccount> {
  const account = new BackupAccount();
  await runBackup(account);
  account.steps.length = 0;
  return account;
}
