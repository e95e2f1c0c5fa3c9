import {
  type Clients,
  ClusterSecrets,
  removeInstanceRole,
  removeObject,
  removeObjects,
  removeResource,
  type Resource,
  unlinkSecurityGroups,
} from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { listRecords } from '../../state/records.js';
import { unplacedLines } from '../../provisioned/stack/cluster-roles.js';
import { findStrayStates } from '../../provisioned/stack/stray-states.js';
import { type ClusterResources, listClusterResources } from './cluster-resources.js';

/** The cluster or environment to remove completely. */
export interface RemovalTarget {
  readonly environment: string;
  /** The cluster to remove. Null removes the whole environment, which is allowed only for a throwaway one. */
  readonly cluster: string | null;
  readonly clients: Clients;
  readonly stateBucket: string;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Removes all tagged resources, including data, and all records. Does not depend on Terraform's state, so it works after any failure. Idempotent. */
export async function removeEnvironment(target: RemovalTarget): Promise<void> {
  const remains = await listClusterResources(target, target);
  // Tagged EC2 resources are removed last, so that `sweep` still finds the environment if this command is killed.
  await removeSecrets(target, remains);
  await removeRecords(target);
  await removeInstances(target, remains.resources);
  // The resources are listed again, because volumes can be deleted only now that their instances are gone.
  await removeResources(target, (await listClusterResources(target, target)).resources);
  for (const name of remains.roles) await removeInstanceRole(target.clients.iam, name);
  for (const line of unplacedLines(remains.unplacedRoles ?? [])) target.say(line);
}

async function removeSecrets(
  { clients, environment }: RemovalTarget,
  { secrets }: ClusterResources,
): Promise<void> {
  const clusters = new Set(secrets.map((name) => name.split('/')[0] ?? ''));
  for (const cluster of clusters) await new ClusterSecrets(clients.ssm, { environment, cluster }).deleteAll();
}

/** Terminates the instances in parallel, because each call waits for its instance to shut down. */
async function removeInstances(
  { clients, signal }: RemovalTarget,
  resources: readonly Resource[],
): Promise<void> {
  const instances = resources.filter(({ kind }) => kind === 'instance');
  await Promise.all(instances.map((one) => removeResource(clients.ec2Reads, one, signal)));
}

async function removeResources(
  { clients, say, signal }: RemovalTarget,
  resources: readonly Resource[],
): Promise<void> {
  const groups = resources.filter(({ kind }) => kind === 'security-group').map(({ id }) => id);
  await unlinkSecurityGroups(clients.ec2Reads, groups);
  for (const resource of resources) {
    signal.throwIfAborted();
    say(`removing ${resource.kind} ${resource.id}`);
    await removeResource(clients.ec2Reads, resource, signal);
  }
}

/**
 * Deletes the Terraform state and lock, and the cluster's records. The lease is kept for its holder unless the whole
 * environment is removed.
 */
async function removeRecords({
  clients,
  stateBucket: bucket,
  environment,
  cluster,
  say,
}: RemovalTarget): Promise<void> {
  const below = cluster === null ? [`moult/${environment}/`] : recordsOf(environment, cluster);
  for (const prefix of below) await removeObjects(clients.s3, { bucket, prefix });
  const states = `terraform/${environment}/`;
  // One cluster's state is removed by exact key, because a prefix such as `consul` would also match `consul-2`.
  const names = cluster === null ? [states] : [`${states}${cluster}.tflock`];
  for (const prefix of names) await removeObjects(clients.s3, { bucket, prefix });
  if (cluster !== null) await removeObject(clients.s3, { bucket, key: `${states}${cluster}` });
  for (const { key } of await findStrayStates(clients.s3, { bucket, environment, cluster })) {
    // A state file under an unexpected key is reported and kept if it cannot be deleted, because the IAM policy may cover only the
    // cluster's own state.
    await removeObject(clients.s3, { bucket, key }).catch((error: unknown) => {
      say(`s3://${bucket}/${key} stays: ${errorMessage(error)}`);
    });
  }
}

function recordsOf(environment: string, cluster: string): readonly string[] {
  const own = `moult/${environment}/${cluster}/`;
  return listRecords('onDestroy', 'deleted').map((name) => `${own}${name}`);
}
