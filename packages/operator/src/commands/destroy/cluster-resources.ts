import {
  type Clients,
  ClusterSecrets,
  listObjects,
  listResources,
  parameterFolders,
  type Resource,
} from '@moult/aws/internal';
import { findClusterRoles } from '../../provisioned/stack/cluster-roles.js';
import { findStrayStates } from '../../provisioned/stack/stray-states.js';

/** One cluster of an environment, or all of them (`null`). */
export interface ResourceScope {
  readonly environment: string;
  readonly cluster: string | null;
}

/** All resources of a cluster or an environment. */
export interface ClusterResources {
  readonly resources: readonly Resource[];
  /** Names of roles and instance profiles of this region. */
  readonly roles: readonly string[];
  /** IAM roles whose region is unknown, which are therefore not removed. */
  readonly unplacedRoles?: readonly string[];
  /** Names of secrets, by their cluster: `consul/gossip-key`. */
  readonly secrets: readonly string[];
  /** Keys of objects in the state bucket: Terraform states and locks, journals, pinned SSH host keys and leases. */
  readonly objects: readonly string[];
}

/** Lists all resources in the scope. Changes nothing. */
export async function listClusterResources(
  at: { readonly clients: Clients; readonly stateBucket: string },
  { environment, cluster }: ResourceScope,
): Promise<ClusterResources> {
  const { clients, stateBucket: bucket } = at;
  // Safety rule: a backup outlives its cluster, and is deleted only with a whole throwaway environment.
  const isOurs = (one: Resource): boolean =>
    cluster === null || (one.cluster === cluster && one.backup === undefined);
  const below = (folder: string): Promise<readonly string[]> =>
    listObjects(clients.s3, { bucket, prefix: `${folder}/${environment}/${cluster ?? ''}` });
  const [resources, roles, secrets, states, records, strays] = await Promise.all([
    listResources(clients.ec2Reads, environment),
    findClusterRoles(clients, { environment, cluster }),
    listSecretNames(clients, { environment, cluster }),
    below('terraform'),
    below('moult'),
    findStrayStates(clients.s3, { bucket, environment, cluster }),
  ]);
  return {
    resources: resources.filter(isOurs),
    roles: roles.own.map(({ name }) => name),
    unplacedRoles: roles.unplaced,
    secrets,
    objects: [
      ...[...states, ...records].filter((key) => isInScope(key, { environment, cluster })),
      ...strays.map(({ key }) => key),
    ],
  };
}

async function listSecretNames(
  { ssm }: Clients,
  { environment, cluster }: ResourceScope,
): Promise<readonly string[]> {
  const { nodes, operators, outputs } = parameterFolders(cluster ?? '');
  const clusters =
    cluster === null ? await ClusterSecrets.clustersOf(ssm, environment) : [nodes, operators, outputs];
  const each = clusters.map(async (one) => {
    const names = await new ClusterSecrets(ssm, { environment, cluster: one })
      .list()
      .catch((error: unknown) => {
        // A denied read of the other SSM folders counts as empty, because older IAM policies cover only the nodes' folder.
        const isDenied = error instanceof Error && error.name === 'AccessDeniedException';
        if (isDenied && one !== nodes) return [];
        throw error;
      });
    return names.map((name) => `${one}/${name}`);
  });
  return (await Promise.all(each)).flat();
}

/** Whether a parameter is an output for other stacks. Outputs are not secret, and are removed with the instances. Pure. */
export function isOutput(name: string): boolean {
  return name.includes(`${parameterFolders('').outputs}/`);
}

/** Whether a key belongs to the scope. A prefix search for `consul` also returns `consul-2`. Pure. */
export function isInScope(key: string, { environment, cluster }: ResourceScope): boolean {
  const [, at, name = ''] = key.split('/');
  return at === environment && (cluster === null || name === cluster || name === `${cluster}.tflock`);
}

/** Whether a resource is a data volume or a snapshot. */
export function holdsData({ kind, node }: Pick<Resource, 'kind' | 'node'>): boolean {
  return kind === 'snapshot' || (kind === 'volume' && node !== undefined);
}

/** The key pairs that an environment no longer needs once the cluster `gone` is destroyed. Pure. */
export function orphanedKeys(resources: readonly Resource[], gone: string): readonly Resource[] {
  // A key pair is in use only if another cluster has resources. The destroyed cluster's are ignored, because EC2 keeps listing them for a
  // while.
  const isUsed = resources.some(({ cluster }) => cluster !== undefined && cluster !== gone);
  return isUsed ? [] : resources.filter(({ kind }) => kind === 'key-pair');
}

/** The resources that a destroy removes and keeps, for the confirmation prompt. Pure. */
export function splitForDestroy(
  { resources, roles, secrets }: ClusterResources,
  deleteData: boolean,
): { readonly going: readonly string[]; readonly staying: readonly string[] } {
  const isGoing = (one: Resource): boolean => deleteData || !holdsData(one);
  const keys = secrets.filter((name) => !isOutput(name)).map((name) => `secret ${name}`);
  const kept = resources.filter((one) => !isGoing(one)).map(named);
  return {
    going: [
      ...resources.filter(isGoing).map(named),
      ...roles.map((name) => `role ${name}`),
      ...secrets.filter(isOutput).map((name) => `parameter ${name}`),
      ...(deleteData ? keys : []),
    ],
    // Secrets are kept or deleted together with the data volumes, because they are useless without the data.
    staying: deleteData ? [] : [...kept, ...keys],
  };
}

/** Formats names as a title and one line per kind. Empty if there are none. Pure. */
export function listByKind(title: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const kindOf = (name: string): string => name.slice(0, name.indexOf(' '));
  const kinds = [...new Set(names.map(kindOf))];
  const width = Math.max(...kinds.map(({ length }) => length));
  const lines = kinds.map((kind) => {
    const own = names.filter((name) => kindOf(name) === kind).map((name) => name.slice(kind.length + 1));
    return `  ${kind.padEnd(width)}  ${own.join(', ')}`;
  });
  return [title, ...lines];
}

/** One line per resource. Pure. */
export function resourceLines(remains: ClusterResources): readonly string[] {
  return [...splitForDestroy(remains, true).going, ...remains.objects.map((key) => `object ${key}`)];
}

function named({ kind, id, node }: Resource): string {
  return `${kind} ${id}${holdsData({ kind, node }) && node !== undefined ? ` (${node})` : ''}`;
}
