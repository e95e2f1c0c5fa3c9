import type { BackupManifest } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import type { CommandRequest } from './index.js';
import { parseDuration } from '../../account/settings/duration.js';
import { defaultKeepDays, storedLine } from '../../backup/backup.js';
import { copyBackups, copyWaitMs } from '../../backup/copy-backups.js';
import { chooseDestination } from '../../backup/copy-destination.js';
import { explainOtherPlace } from '../../backup/other-place.js';
import { deleteWithCopy, findCopy } from '../../backup/stored-copies.js';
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
import { findRecentBackup, listUnrestorable } from '../../backup/restorable-backups.js';
import type { Confirm } from '../../rollout/confirm-write-loss.js';
import { createDecline } from '../../messages/outcome.js';
import { withBackupLease } from '../../backup/backup-leases.js';
import { withClusterLease } from '../../provisioned/stack/with-cluster-lease.js';
import type { OpenProvisioned } from '../command.js';

/** The result of `backup list`. */
export interface BackupList {
  /** The cluster, as `ENVIRONMENT/NAME`. */
  readonly label: string;
  readonly environment: string;
  /** `copy` marks the snapshot that a run has taken. */
  readonly backups: readonly (BackupManifest & { readonly copy?: true })[];
  /** The IDs of the backups that the cluster cannot load. */
  readonly unrestorable: readonly string[];
}

/** The new backup, or the recent one that made it unnecessary. */
type CurrentBackup = BackupManifest & { readonly skipped?: true };

/** A backup, the list of backups, or nothing after a deletion. */
export type BackupResult = BackupList | CurrentBackup | undefined;

/** Refuses an unknown verb, and an option that is invalid or does not apply to it. Pure. */
export function checkRequest(request: CommandRequest): void {
  const { what = [], keepDays = defaultKeepDays } = request;
  const operands: Readonly<Record<string, number>> = { list: 1, delete: 2 };
  if (what[0] !== undefined && operands[what[0]] !== what.length)
    throw CommandFailed.ofInput('Use backup, backup list or backup delete ID.');
  if (!Number.isInteger(keepDays) || keepDays < 1 || keepDays > 9_999)
    throw CommandFailed.ofInput('--keep-days must be a whole number from 1 to 9999.');
  checkVerbOptions(request);
}

function checkVerbOptions({ what = [], ifOlderThan, from }: CommandRequest): void {
  if (from !== undefined && what[0] !== 'list')
    throw CommandFailed.ofInput('--from applies only to backup list.');
  if (ifOlderThan === undefined) return;
  if (what.length > 0) throw CommandFailed.ofInput('--if-older-than applies only when a backup is taken.');
  if ((parseDuration(ifOlderThan) ?? 0) <= 0)
    throw CommandFailed.ofInput('--if-older-than must be a duration such as 90m, 20h or 7d.');
}

/** Takes a backup, lists the backups, or deletes one. */
export async function runProvisioned(
  { session, confirm }: OpenProvisioned<CommandSession>,
  request: CommandRequest,
): Promise<BackupResult> {
  requireCapability(session.release.service, 'backup');
  const [verb, id] = request.what ?? [];
  if (verb === 'list') return list(session, request.from ?? session.config.environment);
  if (id !== undefined) {
    await remove(session, id, confirm);
    return undefined;
  }
  const backup = await backUpIfDue(session, request).catch(async (error: unknown) => {
    // Earlier backups matter most when the cluster is failing. Their copies are not awaited, so that the failure is reported soon.
    if (!session.interrupts.first.aborted)
      await copyBackups(session, 0).catch((failure: unknown) =>
        session.say(`warning: ${errorMessage(failure)}`),
      );
    throw error;
  });
  await copyBackups(session, copyWaitMs);
  return backup;
}

async function backUpIfDue(session: CommandSession, request: CommandRequest): Promise<CurrentBackup> {
  const { ifOlderThan = '' } = request;
  const limitMs = parseDuration(ifOlderThan);
  const recent = limitMs === null ? undefined : await findRecentBackup(session, limitMs);
  if (recent === undefined) return backUp(session, request);
  session.say(`skipped: backup ${recent.id} is less than ${ifOlderThan} old`);
  return { ...recent, skipped: true };
}

async function backUp(session: CommandSession, request: CommandRequest): Promise<BackupManifest> {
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

async function list(session: AccountSession, environment: string): Promise<BackupList> {
  const { complete } = await backupsOf(session, environment).list();
  if (complete.length === 0) for (const line of explainOtherPlace(session, environment)) session.say(line);
  const ofRuns = await upgradeCopies(session, environment);
  const all = [...complete.map((manifest) => ({ manifest })), ...ofRuns];
  return {
    label: clusterLabel({ ...session.config, environment }),
    environment,
    backups: [...complete, ...ofRuns.map(({ manifest }) => ({ ...manifest, copy: true as const }))],
    unrestorable: await listUnrestorable(session, all),
  };
}

async function remove(session: CommandSession, id: string, confirm: Confirm): Promise<void> {
  const found =
    (await findCopy(session, id)) ??
    (await findBackup(session, { environment: session.config.environment, id }));
  const destination = chooseDestination(session);
  const copy = destination === null ? '' : `, and its copy in ${destination.environment}`;
  if (!(await confirm(`Delete the backup ${found.id} of ${clusterLabel(session.config)}${copy}?`)))
    throw createDecline();
  await withBackupLease(session, () =>
    deleteWithCopy(session, found.id, () =>
      withClusterLease(session, (leased) => deleteBackups(leased.session, [found.id])),
    ),
  );
  session.say(`deleted the backup ${found.id}`);
}
