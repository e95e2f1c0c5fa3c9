import { PutObjectCommand } from '@aws-sdk/client-s3';
import { listResources, removeObject } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import type { ClusterStores } from './cluster-stores.js';
import type { RunRecords } from '../../state/current-run.js';
import { readObject } from '../../account/read-object.js';

/**
 * Refuses a cluster that was created for another service, as long as any of its resources or secrets exist. Returns the recorded service.
 * @throws {CommandFailed} (4)
 */
export async function refuseOtherService(stores: ClusterStores, service: string): Promise<string> {
  const { id, records } = stores;
  const recorded = (await readObject(records.s3, records.place.bucket, keyOf(records)))?.trim() ?? null;
  // If no service is recorded for the cluster, it is assumed to be the service with the cluster's name.
  const owner = recorded ?? id.cluster;
  if (owner === service || !(await exists(stores))) return owner;
  const cluster = `${id.environment}/${id.cluster}`;
  const record = `s3://${records.place.bucket}/${keyOf(records)}`;
  throw CommandFailed.of(
    'other-service',
    4,
    recorded === null
      ? `${cluster} has resources or secrets that were not created for ${service}: choose another name with --cluster. If they do belong to ${service}, write the word ${service} to ${record}.`
      : `${cluster} is a cluster of ${owner}, not of ${service}: use a release of ${owner}, or choose another name with --cluster.`,
  );
}

/** Records the cluster's service before anything is created. Call it under the lease, so that two services cannot both claim a name. */
export async function claimCluster(stores: ClusterStores, service: string): Promise<void> {
  if ((await refuseOtherService(stores, service)) === service) return;
  const { records } = stores;
  const record = { Bucket: records.place.bucket, Key: keyOf(records), Body: `${service}\n` };
  await records.s3.send(new PutObjectCommand(record));
}

/**
 * Refuses to let a ready-made release change a cluster that has a recorded definition. Safety rule: that would skip the required rehearsal
 * and make the record wrong.
 * @throws {CommandFailed} (4)
 */
export async function refuseDefinedCluster({ id, records }: ClusterStores): Promise<void> {
  const { bucket, prefix } = records.place;
  if ((await readObject(records.s3, bucket, `${prefix}definition.json`)) === null) return;
  const because = `${id.environment}/${id.cluster} is defined in a moult.config.ts: change it with moult apply. To hand it to a release, delete s3://${bucket}/${prefix}definition.json.`;
  throw CommandFailed.of('other-release', 4, because);
}

/** Deletes the record of the cluster's service. Call it last, because an interrupted `destroy` needs the record to continue. */
export async function unclaimCluster(records: RunRecords): Promise<void> {
  await removeObject(records.s3, { bucket: records.place.bucket, key: keyOf(records) });
}

async function exists({ id, ec2, secrets: { nodes } }: ClusterStores): Promise<boolean> {
  const [resources, secrets] = await Promise.all([listResources(ec2, id.environment), nodes.list()]);
  return secrets.length > 0 || resources.some(({ cluster }) => cluster === id.cluster);
}

function keyOf({ place }: RunRecords): string {
  return `${place.prefix}service`;
}
