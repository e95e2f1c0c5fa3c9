import { createReadStream } from 'node:fs';
import { access, constants, readFile } from 'node:fs/promises';
import type { BackupContent, BackupManifest } from '@moult/aws';
import { type Call, done, type Outcome, type ServiceDriver } from '@moult/rolling-upgrade';
import { type BackupSupport, type ClusterConnection, requireCapability } from '@moult/service';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { backupsOf } from './stored-backups.js';

/** The largest chunk that `BackupContent.stream` may yield. */
const chunkBytes = 8 * 1024 * 1024;

type Download = NonNullable<Extract<BackupSupport, { readonly method: 'snapshot' }>['download']>;

/** Takes the service's own snapshot from a node. It is empty if backups are volume snapshots. */
export async function takeSnapshot(
  { release, folder }: ClusterSession,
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
export function readBackup(session: ClusterSession, manifest: BackupManifest): Promise<BackupContent> {
  const store = backupsOf(session, manifest.environment);
  return isStreamed(requireCapability(session.release.service, 'backup'))
    ? store.readAsStream(manifest)
    : store.read(manifest);
}

/** Returns the content of a snapshot that a run saved on this machine. Omit `path` for a volume snapshot. */
export async function readSnapshotFile(
  support: BackupSupport,
  path: string | undefined,
): Promise<Omit<BackupContent, 'saved'>> {
  if (path === undefined) return { snapshot: new Uint8Array() };
  if (!isStreamed(support)) return { snapshot: await readFile(path) };
  await access(path, constants.R_OK);
  const stream = (): AsyncIterable<Uint8Array> => createReadStream(path, { highWaterMark: chunkBytes });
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
