import {
  type BackupContent,
  type BackupManifest,
  BackupStore,
  removeResource,
  listVolumeSnapshots,
} from '@moult/aws/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { clusterPrefix } from '../provisioned/engine/open-cluster.js';
import { clusterId, type AccountSession } from '../provisioned/session/cluster-session.js';
import { openBackupKeys } from '../provisioned/stack/archive.js';
import { explainOtherPlace } from './other-place.js';

/** Data that can be restored: a backup, or a safety copy that an upgrade took before replacing a node. */
export interface Restorable {
  readonly manifest: BackupManifest;
  readonly isCopy?: true;
  /** For a point in time of the archive: that time. The manifest's version and size are unknown then. */
  readonly time?: string;
  /** For an upgrade's safety copy: the service version that the upgrade installed. */
  readonly upgradedTo?: string;
  /** Set if that version reads the copy only after a conversion. */
  readonly needsConversion?: true;
  /** Reads the backup's content. Rejects if it is damaged or inaccessible. */
  readonly read: () => Promise<BackupContent>;
}

/** The backups of the session's cluster, or of the cluster with its name in another environment. */
export function backupsOf(
  session: AccountSession,
  environment: string = session.config.environment,
): BackupStore {
  const { clients, stateBucket: bucket } = session;
  const { cluster } = clusterId(session);
  const keys = openBackupKeys(session, environment);
  return new BackupStore(clients.s3, { bucket, prefix: clusterPrefix({ environment, cluster }) }, keys);
}

/**
 * A backup by its ID, or the newest one.
 * @throws {CommandFailed} (4) if there is none.
 */
export async function findBackup(
  session: AccountSession,
  { environment, id }: { readonly environment: string; readonly id: string | undefined },
): Promise<BackupManifest> {
  const { complete } = await backupsOf(session, environment).list();
  const found = complete.findLast((one) => id === undefined || one.id === id);
  if (found !== undefined) return found;
  const label = `${environment}/${clusterId(session).cluster}`;
  const backup = id === undefined ? 'backup' : `backup ${id}`;
  const elsewhere = explainOtherPlace(session, environment);
  const { hints } = session;
  if (elsewhere.length === 0) {
    const next = hints.within(environment).other('backup', 'list');
    throw CommandFailed.of('backup-not-found', 4, `${label} has no ${backup}.`, next);
  }
  const because = `No ${backup} of ${label} is within reach of ${session.config.environment}.`;
  const next = complete.length === 0 ? undefined : hints.other('backup', `list --from ${environment}`);
  throw CommandFailed.of('backup-not-found', 4, [because, ...elsewhere], next);
}

/** Deletes backups with their volume snapshots, and the snapshots that interrupted backups have left. Call it under the cluster's lease and the backup lease. */
export async function deleteBackups(session: AccountSession, ids: readonly string[]): Promise<void> {
  const store = backupsOf(session);
  for (const id of ids) await store.delete(id);
  if (requireCapability(session.release.service, 'backup').method !== 'volume') return;
  const kept = new Set((await store.list()).complete.map(({ id }) => id));
  for (const { id, backup } of await listVolumeSnapshots(session.clients.ec2Reads, clusterId(session)))
    if (backup !== undefined && !kept.has(backup))
      await removeResource(session.clients.ec2, { kind: 'snapshot', id });
}
