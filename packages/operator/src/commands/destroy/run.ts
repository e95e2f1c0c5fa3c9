import {
  detachPolicies,
  listResources,
  listForeignResourcesInVpc,
  listForeignUsersOfGroups,
  removeInstanceRole,
  removeResource,
  S3CurrentRun,
  type Resource,
} from '@moult/aws/internal';
import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { createDecline } from '../../messages/outcome.js';
import {
  describeLocalSnapshot,
  listLocalSnapshots,
  removeLocalSnapshots,
} from '../../rollout/local-snapshots.js';
import { type StackState, volumesIn } from '../../provisioned/session/stack-state.js';
import {
  recordsLocation,
  readCurrentStackState,
  clusterId,
  clusterLabel,
  secretsOf,
  recordsOf,
  type CommandSession,
  type AccountSession,
} from '../../provisioned/session/cluster-session.js';
import { unclaimCluster } from '../../provisioned/session/cluster-owner.js';
import { defaults, zonesOf } from '../../provisioned/session/resolve-settings.js';
import { networkOf } from '../../provisioned/session/resolve-network.js';
import { refuseKeepingPartialSize } from '../../provisioned/session/resize-state.js';
import { countChanges } from '../../provisioned/stack/change-lines.js';
import { refuseRunningTerraform } from '../../provisioned/stack/refuse-running-terraform.js';
import { unplacedLines } from '../../provisioned/stack/cluster-roles.js';
import { tagVolumesWithBlock } from '../../provisioned/stack/existing-volumes.js';
import { Stack, writeConfiguration } from '../../provisioned/stack/stack.js';
import {
  type LeasedSession,
  withClusterLease,
  workspaceOf,
} from '../../provisioned/stack/with-cluster-lease.js';
import { terminateInstances } from './terminate-instances.js';
import {
  holdsData,
  isOutput,
  listByKind,
  orphanedKeys,
  type ClusterResources,
  listClusterResources,
  splitForDestroy,
} from './cluster-resources.js';
import { removeEnvironment } from './remove-environment.js';
import type { OpenProvisioned } from '../command.js';

/**
 * Destroys a cluster under its lease: instances first, then Terraform's resources. Data is kept unless the command was admitted to delete it. All checks run before the
 * first instance is terminated.
 */
export async function runProvisioned({
  session,
  confirm,
}: Pick<OpenProvisioned<CommandSession>, 'confirm' | 'session'>): Promise<void> {
  const label = clusterLabel(session.config);
  const deleteData = session.operations.request.command === 'delete-data';
  if (!deleteData) await refuseKeepingPartialSize(session);
  const remains = await listOwnResources(session);
  const { going, staying } = splitForDestroy(remains, deleteData);
  for (const line of listByKind('to be removed:', going)) session.say(line);
  for (const line of listByKind('to be kept:', staying)) session.say(line);
  const copies = await listLocalSnapshots(session.folder);
  for (const copy of copies)
    session.say(`local snapshot to be ${deleteData ? 'removed' : 'kept'}: ${describeLocalSnapshot(copy)}`);
  if (going.length === 0 && (!deleteData || copies.length === 0)) {
    await clearRunPointer(session, deleteData);
    session.say(`nothing to destroy: ${label} has no resources to remove`);
    return;
  }
  await refuseForeignResources(session, remains.resources);
  if (!(await confirm(`Destroy ${label}?`))) throw createDecline();
  await session.interrupts.until('before the next resource is removed', () =>
    withClusterLease(session, (leased) => takeDown(leased, deleteData)),
  );
  if (deleteData) await removeLocalSnapshots(copies);
  await sayKept(session, deleteData);
}

/**
 * Refuses to destroy a cluster whose VPC holds foreign resources: Terraform would fail on the subnet after the instances are gone.
 * @throws {CommandFailed} (4) naming each resource.
 */
async function refuseForeignResources(
  session: AccountSession,
  resources: readonly Resource[],
): Promise<void> {
  const state = await readCurrentStackState(session);
  const owner = { ...clusterId(session), own: state?.ids ?? new Set<string>() };
  for (const { id } of resources.filter(({ kind }) => kind === 'vpc')) {
    const others = await listForeignResourcesInVpc(session.clients.ec2Reads, id, owner);
    if (others.length === 0) continue;
    throw CommandFailed.of(
      'vpc-in-use',
      4,
      `${id} contains resources that do not belong to this cluster: ${others.join(', ')}. AWS cannot delete a VPC that is in use: remove them first. Nothing was changed.`,
      session.hints.again,
    );
  }
  if (resources.some(({ kind }) => kind === 'vpc')) return;
  // In an existing VPC, only the cluster's own security groups are removed.
  const groups = resources.filter(({ kind }) => kind === 'security-group').map(({ id }) => id);
  const users = await listForeignUsersOfGroups(session.clients.ec2Reads, groups, owner);
  if (users.length === 0) return;
  throw CommandFailed.of(
    'security-group-in-use',
    4,
    `${users.join(', ')} ${users.length === 1 ? 'uses' : 'use'} a security group of this cluster (${groups.join(', ')}). AWS cannot delete a security group that is in use: detach it first. Nothing was changed.`,
    session.hints.again,
  );
}

async function takeDown(leased: LeasedSession, deleteData: boolean): Promise<void> {
  const { session, signals } = leased;
  await refuseRunningTerraform(recordsOf(session), session.hints);
  const state = await readCurrentStackState(session);
  if (state?.lastKnown == null) await terminateInstances(session, signals.leave);
  else await destroyStack(leased, { state, description: state.lastKnown, deleteData });
  await removeRest(session, deleteData, signals.leave);
  await endRunPointer(session, deleteData);
}

/**
 * Destroys the instances and the Terraform stack. Terraform must plan successfully before any instance is terminated, and resources to keep
 * are removed from its state.
 */
async function destroyStack(
  leased: LeasedSession,
  what: {
    readonly state: StackState;
    readonly description: ClusterDescription;
    readonly deleteData: boolean;
  },
): Promise<void> {
  const { session } = leased;
  const { state, description, deleteData } = what;
  const target = {
    ...currentSpec(session, description, deleteData),
    ...(state.role === null ? {} : { roleName: state.role }),
  };
  // Tags the kept volumes with the VPC's CIDR block, which nothing else records after the destroy. An earlier Moult version may have left a
  // wrong tag.
  if (!deleteData && state.description !== null)
    await tagVolumesWithBlock(session.clients, target, [...volumesIn(state).values()]);
  const workspace = workspaceOf(leased);
  await using stack = await Stack.open(workspace, await writeConfiguration(workspace, target));
  await destroyStackResources(leased, stack, { state, deleteData });
}

/** Terminates a stack's instances, then destroys Terraform's resources, except data that is kept. */
export async function destroyStackResources(
  { session, signals }: Pick<LeasedSession, 'session' | 'signals'>,
  stack: Pick<Stack, 'plan' | 'forget' | 'destroy'>,
  {
    state,
    deleteData,
  }: { readonly state: Pick<StackState, 'addresses' | 'role'>; readonly deleteData: boolean },
): Promise<void> {
  // Terraform plans first, so that a state lock conflict shows before the instances are terminated. If data is kept, this is a normal plan,
  // because Terraform cannot plan a destroy while protected volumes are in its state.
  const first = await stack.plan({ destroy: deleteData });
  await terminateInstances(session, signals.leave);
  if (!deleteData) await stack.forget([...volumesIn(state).keys()]);
  // Detaches all policies from the instance role, because other tools may have attached some and IAM refuses to delete a role that has one.
  if (state.role !== null) await detachPolicies(session.clients.iam, state.role);
  const plan = deleteData ? first : await stack.plan({ destroy: true });
  session.say(`terraform: ${countChanges(plan.changes)}`);
  await stack.destroy(plan);
}

/** Rebuilds Terraform's input from the existing stack's outputs, so that flags cannot change what is destroyed. */
function currentSpec(
  session: AccountSession,
  description: ClusterDescription,
  deleteData: boolean,
): ClusterSpec {
  const { config, release, stateBucket } = session;
  const { cidr, nodes, imageId, region, choices } = description;
  // To delete data, the environment is marked as throwaway, because only then do its volumes lack deletion protection.
  const ending = { kind: 'throwaway', expires: session.now().toISOString() } as const;
  return {
    ...clusterId(session),
    release: description.release,
    region,
    cidr,
    imageId,
    stateBucket,
    zones: zonesOf(description),
    nodes: Math.max(3, nodes.length),
    instanceType: choices?.instanceType ?? defaults.instanceType,
    keyPair: choices?.keyPair ?? config.keyPair,
    operatorCidr: choices?.operatorCidr ?? cidr,
    dataVolumeGiB: choices?.dataVolumeGiB ?? defaults.dataVolumeGiB,
    ...optionalSpecFields(description),
    userData: release.userData,
    lifetime: deleteData ? ending : session.lifetime,
  };
}

/** The stack's network, client and DNS settings, each omitted if it has none. */
function optionalSpecFields(
  description: ClusterDescription,
): Pick<ClusterSpec, 'network' | 'clients' | 'names'> {
  const { clients, names } = description;
  const network = networkOf(description);
  return {
    ...(network === undefined ? {} : { network }),
    ...(clients === undefined ? {} : { clients: { ports: clients.ports, from: clients.from } }),
    ...(names === undefined ? {} : { names: { zoneId: names.zoneId, domain: names.domain } }),
  };
}

/** Removes resources that Terraform does not track: secrets, snapshots, and anything from a lost state. */
async function removeRest(session: AccountSession, deleteData: boolean, signal: AbortSignal): Promise<void> {
  const { clients, stateBucket, say } = session;
  if (deleteData) {
    await removeEnvironment({ ...clusterId(session), clients, stateBucket, say, signal });
    if (session.lifetime.kind === 'throwaway') await removeKeys(session, signal);
    await unclaimCluster(recordsOf(session));
    return;
  }
  const { resources, roles, secrets, unplacedRoles = [] } = await listOwnResources(session);
  // Deletes the SSM outputs only if any exist, because older IAM policies do not allow that call.
  if (secrets.some(isOutput)) await secretsOf(session).outputs.deleteAll();
  for (const resource of resources.filter((one) => !holdsData(one))) {
    say(`removing ${resource.kind} ${resource.id}`);
    await removeResource(clients.ec2Reads, resource, signal);
  }
  for (const name of roles) {
    say(`removing role ${name}`);
    await removeInstanceRole(clients.iam, name);
  }
  for (const line of unplacedLines(unplacedRoles)) say(line);
}

/** Removes a throwaway environment's key pair with its last cluster. */
async function removeKeys(session: AccountSession, signal: AbortSignal): Promise<void> {
  const { clients, say } = session;
  const { environment, cluster } = clusterId(session);
  const resources = await listResources(clients.ec2Reads, environment);
  for (const key of orphanedKeys(resources, cluster)) {
    say(`removing ${key.kind} ${key.id}`);
    await removeResource(clients.ec2Reads, key, signal);
  }
}

/** Clears the pointer to the last run, which a `destroy` that was interrupted at the very end may have left. */
async function clearRunPointer(session: CommandSession, deleteData: boolean): Promise<void> {
  const { record } = await new S3CurrentRun(session.clients.s3, recordsLocation(session)).read();
  if (record !== null) await withClusterLease(session, (leased) => endRunPointer(leased.session, deleteData));
}

/**
 * Clears the pointer to the current run, so that the next cluster of this name starts without one. Old journals are kept unless the data is
 * deleted.
 */
async function endRunPointer(session: AccountSession, deleteData: boolean): Promise<void> {
  const pointer = new S3CurrentRun(session.clients.s3, recordsLocation(session));
  const { record } = await pointer.read();
  if (record !== null && !deleteData) await pointer.end(session.now().toISOString());
}

function listOwnResources(session: AccountSession): Promise<ClusterResources> {
  return listClusterResources(session, clusterId(session));
}

async function sayKept(session: AccountSession, deleteData: boolean): Promise<void> {
  const label = clusterLabel(session.config);
  if (deleteData) {
    session.say(`${label} is gone, data included`);
    if (session.release.service.backup !== undefined)
      session.say(
        `its backups and their images, if any, are kept: ${session.hints.other('backup', 'list').text}`,
      );
    return;
  }
  const { staying } = splitForDestroy(await listOwnResources(session), false);
  for (const line of listByKind(`${label} is gone; kept:`, staying)) session.say(line);
  const command = session.hints.other('create').command ?? 'create';
  session.say(`${command} reuses the kept volumes; destroy --delete-data removes them`);
}
