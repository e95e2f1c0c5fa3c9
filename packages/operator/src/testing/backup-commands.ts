import { BackupAccount } from './backup-account.js';
import { runCommand } from './run-commands.js';
import { backupCommand } from '../commands/backup/index.js';
import type { BackupList } from '../commands/backup/run.js';
import { restoreCommand } from '../commands/restore/index.js';
import { restore as restoreAdmitted, type RestoreRequest } from '../backup/restore.js';
import { admitSession } from '../provisioned/session/admit-session.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/** Admits and runs a restore. Unlike the command, it takes a `creator`. */
export async function restore(session: ClusterSession, request: RestoreRequest): Promise<void> {
  return restoreAdmitted(await admitSession(session, 'restore'), request);
}

/** Runs `restore --abandon`. */
export function abandonRestore(session: ClusterSession): Promise<void> {
  return runCommand(restoreCommand, session, { abandon: true });
}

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
