import type { BackupManifest } from '@moult/aws/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import type { CommandRequest } from './index.js';
import { defaultKeepDays, storedLine } from '../../backup/backup.js';
import { takeBackup } from '../../backup/take-backup.js';
import { readRunningStack } from '../../backup/cluster-state.js';
import { openSsh, withBorrowedSsh } from '../../provisioned/rollout/open-ssh.js';
import {
  clusterLabel,
  type CommandSession,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { backupsOf, findBackup, deleteBackups } from '../../backup/stored-backups.js';
import { upgradeCopies } from '../../backup/upgrade-copies.js';
import { sayUnrestorable } from '../../backup/restorable-backups.js';
import { columnLines } from '../../messages/column-lines.js';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import { createDecline } from '../../messages/outcome.js';
import { withBackupLease } from '../../backup/backup-leases.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import type { OpenProvisioned } from '../command.js';

/** A backup as `backup list` shows it. `copy` marks the snapshot that a run has taken. */
type ListedBackup = BackupManifest & { readonly copy?: true };

/** The new backup, the list of backups, or nothing after a deletion. */
export type BackupResult = BackupManifest | readonly ListedBackup[] | undefined;

/** Refuses an unknown verb, and an invalid number of days. Pure. */
export function checkRequest({ what = [], keepDays = defaultKeepDays }: CommandRequest): void {
  const operands: Readonly<Record<string, number>> = { list: 1, delete: 2 };
  if (what[0] !== undefined && operands[what[0]] !== what.length)
    throw CommandFailed.ofInput('Use backup, backup list or backup delete ID.');
  if (!Number.isInteger(keepDays) || keepDays < 1 || keepDays > 9_999)
    throw CommandFailed.ofInput('--keep-days must be a whole number from 1 to 9999.');
}

/** Takes a backup, lists the backups, or deletes one. */
export async function runProvisioned(
  { session, confirm }: OpenProvisioned<CommandSession>,
  request: CommandRequest,
): Promise<BackupResult> {
  requireCapability(session.release.service, 'backup');
  const [verb, id] = request.what ?? [];
  if (verb === 'list') return list(session);
  if (id !== undefined) {
    await remove(session, id, confirm);
    return undefined;
  }
  const { keepDays = defaultKeepDays } = request;
  const take = async (open: () => Promise<void>): Promise<BackupManifest> => {
    await open();
    return takeBackup(session, {
      keepDays,
      readStack: readRunningStack,
      reopenSsh: async () => {
        // Terraform must not be applied to a cluster that has been destroyed.
        await readRunningStack(session);
        await open();
      },
    });
  };
  // A scheduled backup would otherwise take SSH away from the operator every night.
  const manifest = await (request.keepSsh === true
    ? take(() => openSsh(session))
    : withBorrowedSsh(session, take));
  session.say(`done: ${storedLine(manifest)}`);
  return manifest;
}

async function list(session: AccountSession): Promise<readonly ListedBackup[]> {
  const { complete } = await backupsOf(session).list();
  const ofRuns = await upgradeCopies(session, session.config.environment);
  const copies = ofRuns.map(({ manifest }) => manifest);
  if (complete.length === 0) session.say(`${clusterLabel(session.config)} has no backup`);
  for (const line of [...table('backup (UTC)', complete), ...table('copy of a run (UTC)', copies)])
    session.say(line);
  await sayUnrestorable(session, [...complete.map((manifest) => ({ manifest })), ...ofRuns]);
  return [...complete, ...copies.map((one) => ({ ...one, copy: true as const }))];
}

function table(title: string, backups: readonly BackupManifest[]): readonly string[] {
  const rows = backups.map(({ id, serviceVersion, imageId, data, volumes, expires }) => [
    id,
    serviceVersion,
    imageId,
    data.kind === 'snapshot'
      ? `${(data.bytes / 1024 ** 2).toFixed(1)} MiB`
      : `${volumes === undefined ? data.snapshot : `${String(Object.keys(volumes).length)} snapshots`} (${String(data.sizeGiB)} GiB)`,
    expires.slice(0, 10),
  ]);
  return rows.length === 0 ? [] : columnLines([[title, 'version', 'image', 'data', 'expires'], ...rows]);
}

async function remove(session: CommandSession, id: string, confirm: Confirm): Promise<void> {
  const found = await findBackup(session, { environment: session.config.environment, id });
  if (!(await confirm(`Delete the backup ${found.id} of ${clusterLabel(session.config)}?`)))
    throw createDecline();
  await withBackupLease(session, () =>
    withClusterLease(session, (leased) => deleteBackups(leased.session, [found.id])),
  );
  session.say(`deleted the backup ${found.id}`);
}
