import { type BackupManifest, isArchiveReplicated, nameBackupKey } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { parseDuration } from '../account/settings/duration.js';
import { type AccountSession, recordsLocation } from '../provisioned/session/cluster-session.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { chooseDestination, type CopySession, openDestination } from './copy-destination.js';
import { hasAllSnapshots, listPendingCopies } from './decide-copies.js';
import { hasImage, listBackupSnapshots, readInventory } from './stored-copies.js';

/** The copies of a cluster's backups in the environment `destination`, which `backup.copyTo` names. */
export type CopyStatus =
  | { readonly kind: 'unreadable'; readonly destination: string; readonly because: string }
  | {
      readonly kind: 'read';
      readonly destination: string;
      readonly region: string;
      /** The newest copy that has its key and its snapshots. `at` is the time of its data (ISO 8601). Null if there is none. */
      readonly newest: { readonly id: string; readonly at: string; readonly ageSeconds: number } | null;
      /** Whether no copy is as recent as the limit on the age of backups requires. False if there is no limit. */
      readonly isOverdue: boolean;
      /** The IDs of newer copies that have lost their key or a snapshot. */
      readonly damaged: readonly string[];
      /** Whether the destination has the cluster's image. */
      readonly hasImage: boolean;
      /** The number of backups that lack a complete copy. */
      readonly pending: number;
      /** Whether the destination has the WAL archive's key and its newest files. Null without `pointInTimeRecovery`. */
      readonly isArchiveReplicated: boolean | null;
    };

/** Reads the state of the copies. Null without `backup.copyTo`. It changes nothing, and never rejects. */
export async function readCopyStatus(session: AccountSession): Promise<CopyStatus | null> {
  const destination = chooseDestination(session);
  if (destination === null) return null;
  try {
    using target = await openDestination(session, destination, 'read');
    return await readCopies(session, target);
  } catch (error) {
    return { kind: 'unreadable', destination: destination.environment, because: errorMessage(error) };
  }
}

async function readCopies(session: AccountSession, target: CopySession): Promise<CopyStatus> {
  const inventory = await readInventory(session, target);
  const { newest, damaged } = await findNewestIntact(target, inventory.copies);
  const ageMs = newest === undefined ? Infinity : Math.max(0, inventory.now - Date.parse(newest.at));
  return {
    kind: 'read',
    destination: target.destination,
    region: target.config.region,
    newest:
      newest === undefined ? null : { id: newest.id, at: newest.at, ageSeconds: Math.floor(ageMs / 1_000) },
    isOverdue: ageMs > (parseDuration(session.maxBackupAge ?? '') ?? Infinity),
    damaged,
    hasImage: await hasImage(target),
    pending: listPendingCopies(inventory).length,
    isArchiveReplicated: session.release.archive === undefined ? null : await hasArchive(session, target),
  };
}

/** Safety rule: a manifest does not prove that its copy can be restored, because a cleanup in the destination may have deleted the rest. */
async function findNewestIntact(
  target: CopySession,
  copies: readonly BackupManifest[],
): Promise<{ readonly newest?: BackupManifest; readonly damaged: readonly string[] }> {
  const snapshots = await listBackupSnapshots(target);
  const damaged: string[] = [];
  for (const copy of copies.toReversed()) {
    if (hasAllSnapshots(copy, snapshots) && (await hasKey(target, copy))) return { newest: copy, damaged };
    damaged.push(copy.id);
  }
  return { damaged };
}

async function hasKey(target: CopySession, { id }: BackupManifest): Promise<boolean> {
  return (await openBackupKeys(target).read([], [nameBackupKey(id)])).size > 0;
}

async function hasArchive(session: AccountSession, target: CopySession): Promise<boolean> {
  const readKey = async (one: AccountSession): Promise<string | undefined> =>
    (await openBackupKeys(one).read([], [archiveKey])).get(archiveKey);
  const key = await readKey(target);
  if (key === undefined || key !== (await readKey(session))) return false;
  const buckets = {
    source: { s3: session.clients.s3, bucket: session.stateBucket },
    replica: { s3: target.clients.s3, bucket: target.stateBucket },
  };
  return isArchiveReplicated(buckets, `${recordsLocation(session).prefix}archive/`, session.now().getTime());
}
