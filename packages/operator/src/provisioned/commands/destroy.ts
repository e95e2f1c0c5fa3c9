import {
  detachPolicies,
  listResources,
  foreignResourcesInVpc,
  foreignUsersOfGroups,
  removeInstanceRole,
  removeResource,
  S3CurrentRun,
  type Resource,
} from '@moult/aws';
import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack';
import { CommandFailed, type ExitCode, sayReasons } from '@moult/service';
import { type StackState, volumesIn } from '../session/stack-state.js';
import {
  type ClusterSession,
  recordsLocation,
  currentStackState,
  clusterId,
  clusterLabel,
  secretsOf,
  recordsOf,
} from '../session/cluster-session.js';
import { unclaimCluster } from '../session/cluster-owner.js';
import { defaults, zonesOf } from '../session/resolve-settings.js';
import { networkOf } from '../session/resolve-network.js';
import { countChanges } from '../stack/change-lines.js';
import { refuseRunningTerraform } from '../stack/refuse-running-terraform.js';
import { unplacedLines } from '../stack/cluster-roles.js';
import { tagVolumesWithBlock } from '../stack/existing-volumes.js';
import { Stack, writeConfiguration } from '../stack/stack.js';
import { type LeasedSession, withClusterLease, workspaceOf } from '../stack/with-cluster-lease.js';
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

/** What may go, and who was asked. */
export interface DestroyRequest {
  /** Data volumes, their snapshots and secrets too. A throwaway environment keeps nothing in any case. */
  readonly deleteData: boolean;
  /** Answers whether to go on; asked with everything that will be removed on the table. */
  readonly confirm: (question: string) => Promise<boolean>;
}

/**
 * Takes a cluster down: instances first, then what Terraform made. Data stays unless it is told to go. Everything that
 * may be refused is asked before the first instance ends, and all of it happens under the lease.
 */
export async function destroy(session: ClusterSession, request: DestroyRequest): Promise<ExitCode> {
  const label = clusterLabel(session.config);
  const deleteData = request.deleteData || session.lifetime.kind === 'throwaway';
  const remains = await remainsHere(session);
  const { going, staying } = splitForDestroy(remains, deleteData);
  for (const line of listByKind('to be removed:', going)) session.say(line);
  for (const line of listByKind('to be kept:', staying)) session.say(line);
  if (going.length === 0) {
    await clearRunPointer(session, deleteData);
    session.say(`there is nothing of ${label} to destroy`);
    return 0;
  }
  await refuseForeignResources(session, remains.things);
  if (!(await request.confirm(`Destroy ${label}?`))) {
    session.say('nothing was changed');
    sayReasons(session, 'declined');
    return 1;
  }
  await session.interrupts.until('before the next resource is removed', () =>
    withClusterLease(session, (leased) => takeDown(leased, deleteData)),
  );
  await sayKept(session, deleteData);
  return 0;
}

/**
 * Refuses to take a cluster down while others have something in its VPC: its machines would be gone, and Terraform would fail on the
 * subnet.
 * @throws {CommandFailed} (4) that names each thing.
 */
async function refuseForeignResources(session: ClusterSession, things: readonly Resource[]): Promise<void> {
  const state = await currentStackState(session);
  const owner = { ...clusterId(session), own: state?.ids ?? new Set<string>() };
  for (const { id } of things.filter(({ kind }) => kind === 'vpc')) {
    const others = await foreignResourcesInVpc(session.clients.ec2Reads, id, owner);
    if (others.length === 0) continue;
    throw CommandFailed.of(
      'vpc-in-use',
      4,
      `${id} holds what does not belong to this cluster: ${others.join(', ')}. AWS deletes no VPC that is in use: remove it first. Nothing was changed.`,
      session.typed.again,
    );
  }
  if (things.some(({ kind }) => kind === 'vpc')) return;
  // In a VPC of others only the cluster's own groups go.
  const groups = things.filter(({ kind }) => kind === 'security-group').map(({ id }) => id);
  const users = await foreignUsersOfGroups(session.clients.ec2Reads, groups, owner);
  if (users.length === 0) return;
  throw CommandFailed.of(
    'security-group-in-use',
    4,
    `${users.join(', ')} uses a security group of this cluster (${groups.join(', ')}). AWS deletes no group that is in use: take it off first. Nothing was changed.`,
    session.typed.again,
  );
}

async function takeDown(leased: LeasedSession, deleteData: boolean): Promise<void> {
  const { session, signals } = leased;
  await refuseRunningTerraform(recordsOf(session), session.typed);
  const state = await currentStackState(session);
  if (state?.lastKnown == null) await terminateInstances(session, signals.leave);
  else await destroyStack(leased, { state, description: state.lastKnown, deleteData });
  await removeRest(session, deleteData, signals.leave);
  await endRunPointer(session, deleteData);
}

/** Terraform's part: it must be able to work before anything ends, and what it must not remove it is made to forget. */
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
  // From now on only the volumes know the block. An earlier version may have left them with another one.
  if (!deleteData && state.description !== null)
    await tagVolumesWithBlock(session.clients, target, [...volumesIn(state).values()]);
  const workspace = workspaceOf(leased);
  await using stack = await Stack.open(workspace, await writeConfiguration(workspace, target));
  await destroyStackResources(leased, stack, { state, deleteData });
}

/** Ends the machines of a stack and then what Terraform made, but for data that is to stay. */
export async function destroyStackResources(
  { session, signals }: Pick<LeasedSession, 'session' | 'signals'>,
  stack: Pick<Stack, 'plan' | 'forget' | 'destroy'>,
  {
    state,
    deleteData,
  }: { readonly state: Pick<StackState, 'addresses' | 'role'>; readonly deleteData: boolean },
): Promise<void> {
  // Takes the lock once, a dead run's included: whoever works here is met now and not when the machines are gone.
  // Terraform plans no destruction while volumes that are to stay are in its state.
  const first = await stack.plan({ destroy: deleteData });
  await terminateInstances(session, signals.leave);
  if (!deleteData) await stack.forget([...volumesIn(state).keys()]);
  // Others attach policies to roles, and IAM deletes no role that has one.
  if (state.role !== null) await detachPolicies(session.clients.iam, state.role);
  const plan = deleteData ? first : await stack.plan({ destroy: true });
  session.say(`terraform: ${countChanges(plan.changes)}`);
  await stack.destroy(plan);
}

/** The stack as it stands, by its own account: nothing that a flag says now changes what is taken down. */
function currentSpec(
  session: ClusterSession,
  description: ClusterDescription,
  deleteData: boolean,
): ClusterSpec {
  const { config, release, stateBucket } = session;
  const { cidr, nodes, imageId, region, choices } = description;
  // Only a throwaway's volumes are unprotected, so for the time of its end the environment is one.
  const ending = { kind: 'throwaway', expires: session.now().toISOString() } as const;
  return {
    ...clusterId(session),
    release: description.release,
    region,
    cidr,
    imageId,
    stateBucket,
    zones: zonesOf(description),
    nodes: nodes.length === 5 ? 5 : 3,
    instanceType: choices?.instanceType ?? defaults.instanceType,
    keyPair: choices?.keyPair ?? config.keyPair,
    operatorCidr: choices?.operatorCidr ?? cidr,
    dataVolumeGiB: choices?.dataVolumeGiB ?? defaults.dataVolumeGiB,
    ...ofSomeOnly(description),
    userData: release.userData,
    lifetime: deleteData ? ending : session.lifetime,
  };
}

/** What only some clusters have. */
function ofSomeOnly(description: ClusterDescription): Pick<ClusterSpec, 'network' | 'clients' | 'names'> {
  const { clients, names } = description;
  const network = networkOf(description);
  return {
    ...(network === undefined ? {} : { network }),
    ...(clients === undefined ? {} : { clients: { ports: clients.ports, from: clients.from } }),
    ...(names === undefined ? {} : { names: { zoneId: names.zoneId, domain: names.domain } }),
  };
}

/** What no Terraform knows: secrets, snapshots, and whatever a state that was lost does not name. */
async function removeRest(session: ClusterSession, deleteData: boolean, signal: AbortSignal): Promise<void> {
  const { clients, stateBucket, say } = session;
  if (deleteData) {
    await removeEnvironment({ ...clusterId(session), clients, stateBucket, say, signal });
    if (session.lifetime.kind === 'throwaway') await removeKeys(session, signal);
    await unclaimCluster(recordsOf(session));
    return;
  }
  const { things, roles, secrets, unplacedRoles = [] } = await remainsHere(session);
  // Asked for only where there are any: rights from before there were outputs do without.
  if (secrets.some(isOutput)) await secretsOf(session).outputs.deleteAll();
  for (const thing of things.filter((one) => !holdsData(one))) {
    say(`removing ${thing.kind} ${thing.id}`);
    await removeResource(clients.ec2Reads, thing, signal);
  }
  for (const name of roles) {
    say(`removing role ${name}`);
    await removeInstanceRole(clients.iam, name);
  }
  for (const line of unplacedLines(unplacedRoles)) say(line);
}

/** A throwaway environment has a key of its own, which goes with the last cluster that it opens. */
async function removeKeys(session: ClusterSession, signal: AbortSignal): Promise<void> {
  const { clients, say } = session;
  const { environment, cluster } = clusterId(session);
  const things = await listResources(clients.ec2Reads, environment);
  for (const key of orphanedKeys(things, cluster)) {
    say(`removing ${key.kind} ${key.id}`);
    await removeResource(clients.ec2Reads, key, signal);
  }
}

/** Of a destroy that was stopped at its very end the pointer to the last run may be left. */
async function clearRunPointer(session: ClusterSession, deleteData: boolean): Promise<void> {
  const { record } = await new S3CurrentRun(session.clients.s3, recordsLocation(session)).read();
  if (record !== null) await withClusterLease(session, (leased) => endRunPointer(leased.session, deleteData));
}

/** The next cluster here begins with no current run; the old journals stay to be read, unless everything goes. */
async function endRunPointer(session: ClusterSession, deleteData: boolean): Promise<void> {
  const pointer = new S3CurrentRun(session.clients.s3, recordsLocation(session));
  const { record } = await pointer.read();
  if (record !== null && !deleteData) await pointer.end(session.now().toISOString());
}

function remainsHere(session: ClusterSession): Promise<ClusterResources> {
  return listClusterResources(session, clusterId(session));
}

async function sayKept(session: ClusterSession, deleteData: boolean): Promise<void> {
  const label = clusterLabel(session.config);
  if (deleteData) {
    session.say(`${label} is gone, data included`);
    return;
  }
  const { staying } = splitForDestroy(await remainsHere(session), false);
  for (const line of listByKind(`${label} is gone; kept:`, staying)) session.say(line);
  session.say('create takes the volumes over again; destroy --delete-data removes them');
}
