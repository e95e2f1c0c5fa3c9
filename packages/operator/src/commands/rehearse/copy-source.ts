import type { BackupManifest } from '@moult/aws/internal';
import type { ImageFacts } from '@moult/report/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import type { CloudAccess } from '../../account/cloud-access.js';
import { refuseIncompatible } from '../../backup/compatibility.js';
import { backupsOf } from '../../backup/stored-backups.js';
import type { ClusterSource } from '../../definition/resolved.js';
import { throwawayName } from './throwaway.js';
import { chooseImage } from '../../provisioned/session/choose-image.js';
import { clusterLabel, recordsOf, type AccountSession } from '../../provisioned/session/cluster-session.js';
import { describeImageFacts } from '../../rollout/report/image-facts.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import { toDeployment } from '../../locate/defined-release.js';
import { type Deployed, readStoredSource, settledDeployment } from '../../state/deployment-record.js';
import { readRunning } from '../../locate/running.js';
import { resolveWantedDeployment } from '../../locate/recorded-sessions.js';
import { listInitialisedVolumes } from '../../provisioned/stack/initialised-volumes.js';

/** The inputs of a rehearsal on a copy of an environment's data. */
export interface CopySource {
  /** The environment's newest backup. */
  readonly backup: BackupManifest;
  /** The definition that the environment runs. Null if it has none; the copy is then created from the working tree's definition. */
  readonly running: ClusterSource | null;
  /** The image that the environment runs, and the one that `apply` would roll out. */
  readonly images: { readonly from: ImageFacts; readonly to: ImageFacts };
  /** The size of the environment's largest data volume or of the backup, which may exceed the definition's. 0 if there is neither. */
  readonly volumeGiB: number;
  readonly cloud: CloudAccess;
  readonly region: string;
  readonly stateBucket: string;
  /** The account that owns the state bucket, if the environment names one. */
  readonly stateBucketOwner?: string | undefined;
}

/**
 * Reads the backup, definition and images for a rehearsal on a copy of an environment's data. Takes no lease and changes nothing.
 * @throws {CommandFailed} (4) without a backup that the running image can load, or without the working tree's image.
 */
export async function readCopySource(cluster: DefinedCluster, session: AccountSession): Promise<CopySource> {
  const { config, cloud, stateBucket } = session;
  requireCapability(cluster.service, 'backup');
  const backup = (await backupsOf(session).list()).complete.at(-1);
  if (backup === undefined) {
    const because = `${clusterLabel(config)} has no backup to rehearse on.`;
    throw CommandFailed.of('backup-not-found', 4, because, session.hints.other('backup'));
  }
  const wanted = await resolveWantedDeployment(cluster, session);
  const { record, releases, dataReleases, exists } = await readRunning(session);
  const running = exists && record !== null ? settledDeployment(record, dataReleases ?? releases) : null;
  const [from, to] = [
    await readImageFacts(session, running ?? wanted),
    await readImageFacts(session, wanted),
  ];
  const volumeGiB = Math.max(
    await readLargestVolumeSize(session),
    backup.data.kind === 'volume' ? backup.data.sizeGiB : 0,
  );
  const copy = { ...session, config: { ...config, environment: throwawayName() } };
  refuseIncompatible(copy, { manifest: backup }, { serviceVersion: from.serviceVersion, volumeGiB });
  return {
    backup,
    running: running === null ? null : await readStoredSource(recordsOf(session), running.definition),
    images: { from: from.facts, to: to.facts },
    volumeGiB,
    cloud,
    region: config.region,
    stateBucket,
    stateBucketOwner: config.stateBucketOwner,
  };
}

async function readImageFacts(
  { clients, release: { service }, hints }: AccountSession,
  { definition, imageId: id }: Deployed,
): Promise<{ readonly serviceVersion: string; readonly facts: ImageFacts }> {
  const release = toDeployment(definition, service, definition.name);
  const { serviceVersion } = await chooseImage(clients.ec2Reads, release, id, hints);
  const facts = await describeImageFacts(clients.ec2Reads, id);
  return { serviceVersion, facts: facts ?? { id, ...release.image, digest: null, base: null, sources: [] } };
}

async function readLargestVolumeSize(session: AccountSession): Promise<number> {
  return Math.max(0, ...(await listInitialisedVolumes(session)).map(({ Size = 0 }) => Size));
}
