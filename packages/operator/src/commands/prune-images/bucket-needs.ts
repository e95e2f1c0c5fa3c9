import {
  adoptedEnvironment,
  type BackupManifest,
  BackupStore,
  type Clients,
  listRuns,
  S3CurrentRun,
} from '@moult/aws/internal';
import { clusterPrefix } from '../../provisioned/engine/open-cluster.js';
import { readStackState, stateKeyOf } from '../../provisioned/session/stack-state.js';
import { type ClusterId, secretStores } from '../../provisioned/session/cluster-stores.js';
import { readDeployment } from '../../state/deployment-record.js';
import type { ImageNeed } from './judge-images.js';

/** The images that the records of one cluster in a state bucket name. */
export interface RecordedImages {
  readonly id: ClusterId;
  /** The images of the last two deployments and of a rollback. */
  readonly deployed: readonly ImageNeed[];
  /** The image of each backup, including expired and copied ones. */
  readonly backups: readonly ImageNeed[];
  /** The id of the cluster's launch template. Null if it has none, or no definition was applied to it. */
  readonly template: string | null;
}

/**
 * Reads the records of every cluster in a bucket, whichever project defines it. A copied backup is stored under the name of its source,
 * which has no other record here. Rejects if a record is damaged or cannot be read.
 */
export async function readRecordedImages(
  clients: Clients,
  bucket: string,
): Promise<readonly RecordedImages[]> {
  const { s3 } = clients;
  const found: RecordedImages[] = [];
  for (const environment of await listRuns(s3, { bucket, prefix: 'moult/' }))
    for (const cluster of await listRuns(s3, { bucket, prefix: `moult/${environment}/` }))
      found.push(await readCluster(clients, bucket, { environment, cluster }));
  return found;
}

async function readCluster(clients: Clients, bucket: string, id: ClusterId): Promise<RecordedImages> {
  const { s3 } = clients;
  const place = { bucket, prefix: clusterPrefix(id) };
  const label = `${id.environment}/${id.cluster}`;
  const [deployment, { record: run }, backups] = await Promise.all([
    readDeployment({ s3, place }),
    new S3CurrentRun(s3, place).read(),
    listBackups(clients, bucket, id),
  ]);
  const state = deployment === null ? null : await readStackState(s3, { bucket, key: stateKeyOf(id) });
  const rollback = `a rollback of ${label} needs it`;
  const deployed = [
    { image: deployment?.current, because: `${label} was last applied with it` },
    { image: deployment?.previous, because: rollback },
    { image: run?.from, because: rollback },
  ];
  return {
    id,
    deployed: deployed.flatMap(({ image, because }) => (image ? [{ imageId: image.imageId, because }] : [])),
    backups: backups.map((backup) => ({
      imageId: backup.imageId,
      because: `the backup ${backup.id} of ${label} needs it`,
    })),
    template: state?.lastKnown?.launchTemplate.id ?? null,
  };
}

async function listBackups(
  { s3, ssm }: Clients,
  bucket: string,
  id: ClusterId,
): Promise<readonly BackupManifest[]> {
  // An adopted cluster has neither backups nor a folder for their keys.
  if (id.environment === adoptedEnvironment) return [];
  const keys = secretStores(ssm, id, null).operators;
  return (await new BackupStore(s3, { bucket, prefix: clusterPrefix(id) }, keys).list()).complete;
}
