import { isDeepStrictEqual } from 'node:util';
import type { BackupManifest } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { createDecline } from '../messages/outcome.js';
import { withBorrowedSsh } from '../provisioned/rollout/open-ssh.js';
import { admitSession, assignCommand, type CommandSession } from '../provisioned/session/admit-session.js';
import {
  clusterLabel,
  type ClusterSession,
  readCurrentStackState,
} from '../provisioned/session/cluster-session.js';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { columnLines } from '../messages/column-lines.js';
import type { Confirm } from '../rollout/confirm-write-loss.js';
import { withBackupLease } from './backup-leases.js';
import { openSsh, readRunningStack } from './cluster-state.js';
import { sayUnrestorable } from './restorable-backups.js';
import { backupsOf, deleteBackups, findBackup } from './stored-backups.js';
import { takeBackup } from './take-backup.js';
import { upgradeCopies } from './upgrade-copies.js';

/** A parsed request of `backup`. */
export type BackupCommand =
  | { readonly does: 'take'; readonly keepDays?: number | undefined; readonly keepSsh?: boolean | undefined }
  | { readonly does: 'list' }
  | { readonly does: 'delete'; readonly id: string };

/** A backup as `backup list` shows it. `copy` marks the snapshot that a run has taken. */
type ListedBackup = BackupManifest & { readonly copy?: true };

/** The new backup, the list of backups, or nothing after a deletion. */
export type BackupResult = BackupManifest | readonly ListedBackup[] | undefined;

const defaultKeepDays = 30;

/** Takes a backup, lists the backups, or deletes one. */
export async function manageBackups(
  given: ClusterSession,
  request: BackupCommand,
  confirm: Confirm,
): Promise<BackupResult> {
  requireCapability(given.release.service, 'backup');
  if (request.does === 'list') return list(given);
  if (request.does === 'delete') {
    await remove(await admitSession(given, 'backup'), request.id, confirm);
    return undefined;
  }
  const { keepDays = defaultKeepDays } = request;
  if (!Number.isInteger(keepDays) || keepDays < 1 || keepDays > 9_999)
    throw CommandFailed.of('invalid-input', 1, '--keep-days must be a whole number from 1 to 9999.');
  const session = await admitSession(given, 'backup');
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

/**
 * Takes the backup that precedes a change, and resolves once it is stored. The caller has opened SSH.
 * @throws {CommandFailed} (4) if another command has changed the Terraform stack meanwhile, which the caller's rollout relies on.
 */
export async function backUpBeforeChange(session: ClusterSession, stack: ClusterDescription): Promise<void> {
  const readApplied = async (): Promise<unknown> => (await readCurrentStackState(session))?.description;
  const applied = await readApplied();
  const manifest = await takeBackup(assignCommand(session, 'backup'), {
    keepDays: defaultKeepDays,
    readStack: () => Promise.resolve(stack),
  }).catch((error: unknown) => {
    throw addDecliningOption(session, error);
  });
  session.say(storedLine(manifest));
  if (isDeepStrictEqual(await readApplied(), applied)) return;
  const because = 'Another command has changed the cluster during the backup, so this one has not continued.';
  throw CommandFailed.of('stale-plan', 4, because, session.hints.other('plan'));
}

/** Any error but a refusal keeps its type, from which the command line derives its explanation. */
function addDecliningOption({ say, interrupts }: ClusterSession, error: unknown): unknown {
  if (interrupts.first.aborted) return error;
  const advice = 'The backup has failed. To continue without one, repeat the command with --no-backup.';
  if (error instanceof CommandFailed)
    return CommandFailed.of(error.reasons, error.exitCode, [...error.sentences, advice], error.next);
  say(advice);
  return error;
}

function storedLine({ id, expires }: BackupManifest): string {
  return `backup ${id} is stored and verified, and is kept until ${expires}`;
}

async function list(session: ClusterSession): Promise<readonly ListedBackup[]> {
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
