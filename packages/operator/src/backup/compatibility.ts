import { CommandFailed, requireCapability } from '@moult/service';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { Restorable } from './stored-backups.js';

const minorOf = (version: string): string => version.split('.').slice(0, 2).join('.');

/** The cluster that a backup is restored to. */
interface Target {
  readonly serviceVersion: string;
  readonly volumeGiB: number;
  /** The number of nodes. Absent if that is unknown. */
  readonly nodes?: number;
  /** Whether the cluster has yet to be created. */
  readonly isNew?: boolean;
  /** Whether the cluster requires authentication. Absent if that is unknown. */
  readonly requiresLogin?: boolean;
}

/**
 * Safety rule: a backup is restored only to a version that is known to read it, on volumes that it fits, and never changes whether logins
 * are required.
 * @throws {CommandFailed} (4)
 */
export function refuseIncompatible(
  session: Pick<ClusterSession, 'release' | 'typed'>,
  backup: Omit<Restorable, 'read'>,
  target: Target,
): void {
  // The node that recovers a point in time checks its version and size.
  if (backup.time === undefined) refuseIncompatibleBackup(session, backup, target);
  else if (session.release.archive === undefined)
    throw CommandFailed.of(
      'not-supported',
      4,
      '--to needs a cluster whose applied definition has pointInTimeRecovery.',
      session.typed.other('backup', 'list'),
    );
}

function refuseIncompatibleBackup(
  { release, typed }: Pick<ClusterSession, 'release' | 'typed'>,
  { manifest: backup, upgradedTo }: Omit<Restorable, 'read'>,
  target: Target,
): void {
  const refusal = (because: string, next?: string): CommandFailed =>
    CommandFailed.of('backup-incompatible', 4, because, next);
  const { service } = release;
  const support = requireCapability(service, 'backup');
  const seriesOf = (version: string): string => support.series?.(version) ?? minorOf(version);
  const isLater = (version: string): boolean =>
    version.localeCompare(backup.serviceVersion, 'en', { numeric: true }) > 0;
  const readers = [backup.serviceVersion, ...[upgradedTo ?? ''].filter(isLater)].map(seriesOf);
  if (backup.service !== service.name || !readers.includes(seriesOf(target.serviceVersion)))
    throw refusal(
      `The backup is of ${backup.service} ${backup.serviceVersion}, and the image has ${service.name} ${target.serviceVersion}. Restore it to a cluster of version ${readers.join(' or ')}, such as one with ${backup.imageId}.`,
    );
  if (backup.data.kind === 'volume' && backup.data.sizeGiB > target.volumeGiB)
    throw refusal(
      `The backup is of a volume of ${String(backup.data.sizeGiB)} GiB, and the cluster's volumes have ${String(target.volumeGiB)} GiB. Enlarge them first.`,
    );
  refuseLargeSnapshot(release, backup.data, target);
  refuseOtherCount(backup, target);
  if ((target.requiresLogin ?? backup.requiresLogin) === backup.requiresLogin) return;
  throw backup.requiresLogin
    ? refusal(
        'The backup requires authentication, and the cluster does not.',
        target.isNew === true ? undefined : typed.other('access', 'enable'),
      )
    : refusal(
        'The cluster requires authentication, and the backup was taken without it. Restore it to a new cluster without authentication.',
      );
}

/** Safety rule: a partitioned backup needs the node count that it was taken with, which decides where each part of the data belongs. */
function refuseOtherCount({ volumes }: Restorable['manifest'], { nodes }: Target): void {
  const count = Object.keys(volumes ?? {}).length;
  if (volumes === undefined || (nodes ?? count) === count) return;
  const because = `The backup is of ${String(count)} nodes that each hold a part of the data, and the cluster has ${String(nodes)}. Restore it to a cluster of the same size.`;
  throw CommandFailed.of('backup-incompatible', 4, because);
}

/** Safety rule: no data is replaced by a snapshot that the members cannot unpack, or with which they would accept no writes. */
function refuseLargeSnapshot(
  { service, serviceSettings }: ClusterSession['release'],
  data: Restorable['manifest']['data'],
  { volumeGiB }: Target,
): void {
  if (data.kind !== 'snapshot') return;
  // A node holds the uploaded snapshot and the data that it is unpacked to, and the file system takes up to a tenth of the volume.
  const neededGiB = Math.ceil((2 * data.bytes) / 0.9 / 1024 ** 3);
  const isTooLarge = service.backup?.loader.kind === 'offline' && neededGiB > volumeGiB;
  // A ready-made release cannot raise a limit, so a refusal would make its backup useless.
  const overLimit =
    serviceSettings && service.provisioning?.limits?.checkSnapshot(data.bytes, serviceSettings);
  const problem = isTooLarge ? `Loading the backup needs volumes of ${String(neededGiB)} GiB.` : overLimit;
  if (problem == null) return;
  const remedy =
    'Apply that change first. If the cluster is beyond repair, run destroy without --delete-data, and restore with the change.';
  throw CommandFailed.of('backup-incompatible', 4, [problem, remedy]);
}
