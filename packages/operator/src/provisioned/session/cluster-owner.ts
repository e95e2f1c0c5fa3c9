import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { type Clients, ClusterSecrets, listResources, objectText, removeObject } from '@moult/aws';
import { CommandFailed } from '@moult/service';
import { clusterPrefix } from '../engine/open-cluster.js';

interface Account {
  readonly clients: Pick<Clients, 'ec2Reads' | 's3' | 'ssm'>;
  readonly stateBucket: string;
}

interface ClusterId {
  readonly environment: string;
  readonly cluster: string;
}

/**
 * Refuses a cluster that was created for another service, as long as any of its resources or secrets exist. Returns the recorded service.
 * @throws {CommandFailed} (4)
 */
export async function refuseOtherService(account: Account, id: ClusterId, service: string): Promise<string> {
  const recorded = await recordedService(account, id);
  // Without a record, a cluster is named after its service.
  const owner = recorded ?? id.cluster;
  if (owner === service || !(await exists(account, id))) return owner;
  const cluster = `${id.environment}/${id.cluster}`;
  const record = `s3://${account.stateBucket}/${keyOf(id)}`;
  throw CommandFailed.of(
    'other-service',
    4,
    recorded === null
      ? `${cluster} has resources or secrets that were not created for ${service}: choose another name with --cluster. If they do belong to ${service}, write the word ${service} to ${record}.`
      : `${cluster} is a cluster of ${owner}, not of ${service}: use a release of ${owner}, or choose another name with --cluster.`,
  );
}

/** Records the cluster's service before anything is created. Call it under the lease, so that two services cannot both claim a name. */
export async function claimCluster(account: Account, id: ClusterId, service: string): Promise<void> {
  if ((await refuseOtherService(account, id, service)) === service) return;
  const record = { Bucket: account.stateBucket, Key: keyOf(id), Body: `${service}\n` };
  await account.clients.s3.send(new PutObjectCommand(record));
}

/** Removes the record. Call it last: an interrupted `destroy` needs the record to continue. */
export async function unclaimCluster({ clients, stateBucket }: Account, id: ClusterId): Promise<void> {
  await removeObject(clients.s3, { bucket: stateBucket, key: keyOf(id) });
}

async function recordedService({ clients, stateBucket }: Account, id: ClusterId): Promise<string | null> {
  try {
    const answer = await clients.s3.send(new GetObjectCommand({ Bucket: stateBucket, Key: keyOf(id) }));
    return (await objectText(answer, `s3://${stateBucket}/${keyOf(id)}`))?.trim() ?? null;
  } catch (error) {
    if (error instanceof Error && error.name === 'NoSuchKey') return null;
    throw error;
  }
}

async function exists({ clients }: Account, id: ClusterId): Promise<boolean> {
  const [resources, secrets] = await Promise.all([
    listResources(clients.ec2Reads, id.environment),
    new ClusterSecrets(clients.ssm, id).list(),
  ]);
  return secrets.length > 0 || resources.some(({ cluster }) => cluster === id.cluster);
}

function keyOf(id: ClusterId): string {
  return `${clusterPrefix(id)}service`;
}
