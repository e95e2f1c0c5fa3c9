import type { BackupManifest } from '@moult/aws';
import { CommandFailed, requireCapability } from '@moult/service';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

const minorOf = (version: string): string => version.split('.').slice(0, 2).join('.');

/**
 * Safety rule: a backup is restored only to the service and minor version that wrote it, and never changes whether logins are required.
 * `requiresLogin` is absent before the cluster exists.
 * @throws {CommandFailed} (4)
 */
export function refuseIncompatible(
  { release: { service }, config, typed }: Pick<ClusterSession, 'config' | 'release' | 'typed'>,
  backup: BackupManifest,
  target: { readonly serviceVersion: string; readonly requiresLogin?: boolean },
): void {
  const refusal = (because: string, next?: string): CommandFailed =>
    CommandFailed.of('backup-incompatible', 4, because, next);
  if (backup.service !== service.name || minorOf(backup.serviceVersion) !== minorOf(target.serviceVersion))
    throw refusal(
      `The backup is of ${backup.service} ${backup.serviceVersion}, and the image has ${service.name} ${target.serviceVersion}. Restore it to a cluster of the same minor version, such as ${backup.release} with ${backup.imageId}.`,
    );
  if (
    requireCapability(service, 'backup').environments === 'same' &&
    backup.environment !== config.environment
  )
    throw refusal(
      `A backup of ${service.name} can be restored only to its own environment, ${backup.environment}.`,
    );
  if ((target.requiresLogin ?? backup.requiresLogin) === backup.requiresLogin) return;
  throw backup.requiresLogin
    ? refusal(
        'The backup requires authentication, and the cluster does not.',
        typed.other('access', 'enable'),
      )
    : refusal('The cluster requires authentication, and the backup was taken without it.');
}
