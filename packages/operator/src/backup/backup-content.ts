import { buffer } from 'node:stream/consumers';
import { type BackupContent, type BackupManifest, readSnapshotKey } from '@moult/aws/internal';
import { openSnapshot, type StoredFile } from '@moult/member-probe/internal';
import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Call, Outcome } from '@moult/rolling-upgrade/internal';
import { type BackupSupport, type ClusterConnection, requireCapability } from '@moult/service';
import { backupsOf } from './stored-backups.js';
import type { AccountSession } from '../provisioned/session/cluster-session.js';

/** The largest chunk that `BackupContent.stream` may yield. */
const chunkBytes = 8 * 1024 * 1024;

type Download = NonNullable<Extract<BackupSupport, { readonly method: 'snapshot' }>['download']>;

/** Takes the service's own snapshot from a node. It is empty if backups are volume snapshots. */
export async function takeSnapshot(
  { release, folder }: AccountSession,
  connection: ClusterConnection,
  node: string,
): ReturnType<Download> {
  const support = requireCapability(release.service, 'backup');
  if (support.method === 'snapshot' && support.download !== undefined)
    return support.download(connection, node, folder);
  const bytes = support.method === 'snapshot' ? await support.save(connection, node) : new Uint8Array();
  return {
    size: bytes.byteLength,
    read: (at, length) => Promise.resolve(bytes.subarray(at, at + length)),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/** Verifies a stored backup, and returns its content. Rejects if it is damaged. */
export function readBackup(session: AccountSession, manifest: BackupManifest): Promise<BackupContent> {
  const store = backupsOf(session, manifest.environment);
  return isStreamed(requireCapability(session.release.service, 'backup'))
    ? store.readAsStream(manifest)
    : store.read(manifest);
}

/**
 * Returns the content of a snapshot that a run saved on this machine. Omit `path` for a volume snapshot. Safety rule: the whole file is
 * decrypted here, so that a damaged one is refused before any data is replaced.
 */
export async function readSnapshotFile(
  { clients, release, stateBucket: bucket }: AccountSession,
  path: string | undefined,
): Promise<Omit<BackupContent, 'saved'>> {
  if (path === undefined) return { snapshot: new Uint8Array() };
  const open = (): Promise<StoredFile> =>
    openSnapshot(path, ({ prefix }) => readSnapshotKey(clients.s3, { bucket, prefix }));
  await using file = await open();
  if (!isStreamed(requireCapability(release.service, 'backup')))
    return { snapshot: await buffer(file.bytes()) };
  for (let at = 0; at < file.size; at += chunkBytes) await file.read(at, chunkBytes);
  const stream = async function* (): AsyncGenerator<Uint8Array> {
    await using again = await open();
    for (let at = 0; at < again.size; at += chunkBytes) yield await again.read(at, chunkBytes);
  };
  return { snapshot: new Uint8Array(), stream };
}

function isStreamed(support: BackupSupport): boolean {
  return support.method === 'snapshot' && support.download !== undefined && support.loader.kind === 'offline';
}

/** After a restore: undoes the temporary settings of the run during which the backup was taken. Idempotent. */
export function undoRunSettings(
  driver: Pick<ServiceDriver, 'restoreGuard'>,
  { originalSettings }: Pick<BackupManifest, 'originalSettings'>,
  call: Call,
): Promise<Outcome> {
  return originalSettings === undefined
    ? Promise.resolve(done())
    : driver.restoreGuard(originalSettings, call);
}
