import {
  type BackupManifest,
  findImage,
  listVolumeSnapshots,
  removeResource,
  S3LoginJournal,
  type VolumeSnapshot,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type AccountSession,
  clusterId,
  type CommandSession,
  recordsLocation,
} from '../provisioned/session/cluster-session.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { chooseDestination, type CopySession, openDestination, withCopyLease } from './copy-destination.js';
import { type CopyInventory, listObsoleteCopies, listUnusedSnapshots } from './decide-copies.js';
import { backupsOf } from './stored-backups.js';

/** Lists the backups of both regions. Rejects if either cannot be read. */
export async function readInventory(session: AccountSession, target: CopySession): Promise<CopyInventory> {
  const [source, { complete: copies, incomplete }] = await Promise.all([
    backupsOf(session).list(),
    backupsOf(target).list(),
  ]);
  return { originals: source.complete, copies, incomplete, now: session.now().getTime() };
}

/** The cluster's EBS snapshots in the session's region. Empty if its backups have none. */
export async function listBackupSnapshots(session: AccountSession): Promise<readonly VolumeSnapshot[]> {
  if (session.release.service.backup?.method !== 'volume') return [];
  return listVolumeSnapshots(session.clients.ec2Reads, clusterId(session));
}

/** An image cannot be copied out of a region that is gone, so the destination needs the cluster's image beforehand. */
export async function hasImage({ clients, release }: CopySession): Promise<boolean> {
  return (await findImage(clients.ec2Reads, release.image)).kind !== 'none';
}

/** Finds a copy, which may have outlived its original. Undefined if there is none, or if backups are not copied. */
export async function findCopy(session: AccountSession, id: string): Promise<BackupManifest | undefined> {
  const destination = chooseDestination(session);
  if (destination === null) return undefined;
  using target = await openDestination(session, destination, 'read');
  return (await backupsOf(target).list()).complete.find((one) => one.id === id);
}

/** Deletes the expired and the abandoned copies, and the snapshots that no copy needs. Call it under the copy lease. */
export async function deleteObsoleteCopies(session: AccountSession, target: CopySession): Promise<void> {
  const inventory = await readInventory(session, target);
  const obsolete = listObsoleteCopies(inventory);
  for (const id of obsolete) {
    await backupsOf(target).delete(id);
    const reason = inventory.incomplete.includes(id) ? 'incomplete' : 'expired';
    session.say(`deleted the ${reason} copy of backup ${id} in ${target.destination}`);
  }
  const copies = inventory.copies.filter(({ id }) => !obsolete.includes(id));
  for (const id of listUnusedSnapshots({ ...inventory, copies }, await listBackupSnapshots(target)))
    await removeResource(target.clients.ec2, { kind: 'snapshot', id });
}

/** Deletes a backup's copy, if backups are copied, and then runs `deleteOriginal`. No other command can copy the backup again in between. */
export async function deleteWithCopy(
  session: CommandSession,
  id: string,
  deleteOriginal: () => Promise<void>,
): Promise<void> {
  const destination = chooseDestination(session);
  if (destination === null) return deleteOriginal();
  using target = await openDestination(session, destination, 'write');
  await withCopyLease(session, target, async (leased) => {
    await backupsOf(leased).delete(id);
    for (const snapshot of await listBackupSnapshots(leased))
      if (snapshot.backup === id)
        await removeResource(leased.clients.ec2, { kind: 'snapshot', id: snapshot.id });
    await deleteOriginal();
  });
}

/** Copies the journal of logins, so that a restore in the destination applies its revocations. It needs no lease. */
export function copyLogins(session: AccountSession, target: CopySession): Promise<void> {
  const open = (one: AccountSession): S3LoginJournal =>
    new S3LoginJournal(one.clients.s3, recordsLocation(one));
  return open(target).copyFrom(open(session));
}

/** Copies a revocation without waiting for the next backup. A failure is only a warning, because the revocation itself has succeeded. */
export async function copyRevocations(session: AccountSession): Promise<void> {
  const destination = chooseDestination(session);
  if (destination === null) return;
  try {
    using target = await openDestination(session, destination, 'write');
    await copyLogins(session, target);
  } catch (error) {
    session.say(
      `warning: until the next backup, a restore in ${destination.environment} brings the revoked login back: ${errorMessage(error)}`,
    );
  }
}

/** Copies the key of the WAL archive. Safety rule: it never replaces another key, without which a replicated archive is unreadable. */
export async function copyArchiveKey(session: AccountSession, target: CopySession): Promise<void> {
  const key = (await openBackupKeys(session).read([], [archiveKey])).get(archiveKey);
  if (key === undefined) return;
  const keys = openBackupKeys(target);
  const known = (await keys.read([], [archiveKey])).get(archiveKey);
  if (known === undefined) await keys.ensure(archiveKey, () => key);
  else if (known !== key)
    throw new Error(
      `${keys.path}/${archiveKey} in ${target.config.region} is the key of an earlier archive. Delete it once you no longer need that archive.`,
    );
}
