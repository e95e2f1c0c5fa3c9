import { CommandFailed, requireCapability } from '@moult/service';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { Restorable } from './stored-backups.js';

const lacksAuthentication = 'The backup requires authentication, and the cluster does not.';

const minorOf = (version: string): string => version.split('.').slice(0, 2).join('.');

/** The cluster that a backup is restored to. */
export interface RestoreTarget {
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
  session: Pick<ClusterSession, 'config' | 'release' | 'hints'>,
  backup: Omit<Restorable, 'read'>,
  target: RestoreTarget,
): void {
  // The node that recovers a point in time checks its version and size.
  if (backup.time === undefined) refuseIncompatibleBackup(session, backup, target);
  else if (
    session.release.archive === undefined &&
    backup.manifest.environment === session.config.environment
  )
    throw CommandFailed.of(
      'not-supported',
      4,
      '--to needs a cluster whose applied definition has pointInTimeRecovery.',
      session.hints.other('backup', 'list'),
    );
}

function refuseIncompatibleBackup(
  { config, release, hints }: Pick<ClusterSession, 'config' | 'release' | 'hints'>,
  backup: Omit<Restorable, 'read'>,
  target: RestoreTarget,
): void {
  const because = findIncompatibility(release, backup, target);
  if (because === null) return;
  const { environment } = backup.manifest;
  const source = environment === config.environment ? hints : hints.within(environment);
  const next =
    because === lacksAuthentication && target.isNew !== true
      ? hints.other('access', 'enable')
      : source.other('backup', 'list');
  throw CommandFailed.of('backup-incompatible', 4, because, next);
}

/** Why a cluster cannot load a backup, with the remedy. Null if it can. Pure. */
export function findIncompatibility(
  release: ClusterSession['release'],
  backup: Omit<Restorable, 'read'>,
  target: RestoreTarget,
): string | null {
  const { manifest } = backup;
  return (
    checkVersion(release, backup, target) ??
    checkVolumeSize(manifest, target) ??
    checkSnapshotSize(release, manifest.data, target) ??
    checkNodeCount(manifest, target) ??
    checkAuthentication(manifest, target)
  );
}

function checkVersion(
  { service }: ClusterSession['release'],
  { manifest: backup, upgradedTo, needsConversion }: Omit<Restorable, 'read'>,
  { serviceVersion }: RestoreTarget,
): string | null {
  const support = requireCapability(service, 'backup');
  const seriesOf = (version: string): string => support.series?.(version) ?? minorOf(version);
  const hasLaterReader =
    upgradedTo !== undefined &&
    needsConversion !== true &&
    upgradedTo.localeCompare(backup.serviceVersion, 'en', { numeric: true }) > 0;
  const readers = [backup.serviceVersion, ...(hasLaterReader ? [upgradedTo] : [])].map(seriesOf);
  const isReadable =
    readers.includes(seriesOf(serviceVersion)) || support.opensOlder?.(backup, serviceVersion) === true;
  if (backup.service === service.name && isReadable) return null;
  const format =
    support.formatFact === undefined
      ? ''
      : ` (${support.formatFact}: ${backup.dataFormat ?? 'not recorded'})`;
  return `The backup is of ${backup.service} ${backup.serviceVersion}${format}, and the image has ${service.name} ${serviceVersion}. Restore it to a cluster of version ${readers.join(' or ')}, such as one with ${backup.imageId}.`;
}

function checkVolumeSize({ data }: Restorable['manifest'], { volumeGiB }: RestoreTarget): string | null {
  if (data.kind !== 'volume' || data.sizeGiB <= volumeGiB) return null;
  return `The backup is of a volume of ${String(data.sizeGiB)} GiB, and the cluster's volumes have ${String(volumeGiB)} GiB. Enlarge them first.`;
}

function checkAuthentication(
  { requiresLogin }: Restorable['manifest'],
  target: RestoreTarget,
): string | null {
  if ((target.requiresLogin ?? requiresLogin) === requiresLogin) return null;
  return requiresLogin
    ? lacksAuthentication
    : 'The cluster requires authentication, and the backup was taken without it. Restore it to a new cluster without authentication.';
}

/** Safety rule: a partitioned backup needs the node count that it was taken with, which decides where each part of the data belongs. */
function checkNodeCount({ volumes }: Restorable['manifest'], { nodes }: RestoreTarget): string | null {
  const count = Object.keys(volumes ?? {}).length;
  if (volumes === undefined || (nodes ?? count) === count) return null;
  return `The backup is of ${String(count)} nodes that each hold a part of the data, and the cluster has ${String(nodes)}. Restore it to a cluster of the same size.`;
}

/** Safety rule: no data is replaced by a snapshot that the members cannot unpack, or with which they would accept no writes. */
function checkSnapshotSize(
  { service, serviceSettings }: ClusterSession['release'],
  data: Restorable['manifest']['data'],
  { volumeGiB }: RestoreTarget,
): string | null {
  if (data.kind !== 'snapshot') return null;
  // A node holds the uploaded snapshot and the data that it is unpacked to, and the file system takes up to a tenth of the volume.
  const neededGiB = Math.ceil((2 * data.bytes) / 0.9 / 1024 ** 3);
  const isTooLarge = service.backup?.loader.kind === 'offline' && neededGiB > volumeGiB;
  // A ready-made release cannot raise a limit, so a refusal would make its backup useless.
  const overLimit =
    serviceSettings && service.provisioning?.limits?.checkSnapshot(data.bytes, serviceSettings);
  const problem = isTooLarge ? `Loading the backup needs volumes of ${String(neededGiB)} GiB.` : overLimit;
  if (problem == null) return null;
  const remedy =
    'Apply that change first. If the cluster is beyond repair, terminate its instances, and restore then creates it with the change.';
  return `${problem} ${remedy}`;
}
