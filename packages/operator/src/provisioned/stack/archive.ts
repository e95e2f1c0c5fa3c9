import { randomBytes } from 'node:crypto';
import { backupKeyFolder, type ReachedService, ClusterSecrets } from '@moult/aws/internal';
import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import {
  clusterId,
  type ClusterSession,
  secretsOf,
  type AccountSession,
} from '../session/cluster-session.js';

/** The name of the secret that encrypts the archive for point-in-time recovery. */
export const archiveKey = 'archive-key';

/** The keys of a cluster's backups, which outlive `destroy --delete-data`. */
export function openBackupKeys(
  session: AccountSession,
  environment: string = session.config.environment,
): ClusterSecrets {
  const folder = { environment, cluster: backupKeyFolder(clusterId(session).cluster) };
  return new ClusterSecrets(session.clients.ssm, folder, null, session.release.stack?.tags);
}

/** Keeps the archive's key with those of the backups, and gives the nodes a copy. Either restores the other. */
export async function ensureArchiveKey(session: AccountSession): Promise<void> {
  if (session.release.archive === undefined) return;
  const [{ nodes }, kept] = [secretsOf(session), openBackupKeys(session)];
  const read = async (store: ClusterSecrets): Promise<string> =>
    (await store.read([archiveKey])).get(archiveKey) ?? '';
  const known = (await nodes.list()).includes(archiveKey)
    ? await read(nodes)
    : randomBytes(32).toString('hex');
  const key = (await kept.ensure(archiveKey, () => known)) === 'created' ? known : await read(kept);
  await nodes.ensure(archiveKey, () => key);
}

/**
 * Tells the instances where to archive, and grants them access. The access remains when archiving is turned off, because the old primary
 * archives until it is replaced, and a failing archive would halt that upgrade. Pure.
 */
export function addArchive(
  spec: ClusterSpec,
  { archive }: ClusterSession['release'],
  existing: ClusterDescription | null,
): ClusterSpec {
  if (archive === undefined)
    return existing?.archiveAccess === true ? { ...spec, archiveAccess: true } : spec;
  const settings = { bucket: spec.stateBucket, days: archive.retentionDays, hours: archive.baseBackupHours };
  const lines = Object.entries(settings).map(([name, value]) => `# moult archive-${name}=${String(value)}\n`);
  return { ...spec, archiveAccess: true, userData: spec.userData + lines.join('') };
}

/** The AWS APIs that the instances must reach. Pure. */
export function listAwsCalls({ service, archive }: ClusterSession['release']): readonly ReachedService[] {
  const calls = service.provisioning?.awsCalls ?? ['ec2', 'ssm'];
  return archive === undefined ? calls : [...calls, 's3'];
}
