import { parseBackupCommand } from '../../backup/backup-request.js';
import { type BackupCommand, type BackupResult, manageBackups } from '../../backup/backup.js';
import type { OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Parses the verb and its options. */
export function checkRequest(request: CommandRequest): BackupCommand {
  return parseBackupCommand(request.what ?? [], request);
}

/** Takes, lists or deletes backups. */
export function runProvisioned(
  { session, confirm }: OpenProvisioned,
  request: CommandRequest,
): Promise<BackupResult> {
  return manageBackups(session, checkRequest(request), confirm);
}
