import {
  listClusterInstances,
  initialisedCommand,
  markFounding,
  readVolumeUses,
  withdrawInitialise,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import {
  clusterId,
  storesOf,
  secretsOf,
  runnerOf,
  type CommandSession,
  type AccountSession,
  type MemberSession,
} from '../session/cluster-session.js';
import { openObservedCluster } from './open-run.js';
import type { ObservedCluster } from '../engine/open-cluster.js';
import { accessContext, openAllowedOperatorSecrets } from '../session/cluster-secrets.js';
import { nodesOf } from '../engine/release-of.js';
import { adviseLostSecrets } from '../stack/ensure-secrets.js';
import { adviseExpiry } from './expired-certificates.js';
import { readImageCautions } from './image-cautions.js';
import { adviseOnNodes } from './node-advice.js';
import { observeCluster } from './observe-cluster.js';
import { restoreSharedSecret } from './restore-shared-secret.js';
import { summariseDataRepairs } from '../../messages/data-repair-lines.js';
import { type ClusterSummary, saySummary, summarise } from './summary.js';
import { type ClusterValues, clusterValues } from '../../rollout/members.js';
import { type RetryControl, readWithRetry, writeWithRetry } from './trial-value.js';
import type { Runner } from '../../rollout/managed-cluster.js';
import { sshRoute } from '../../account/ssh-route.js';
import { reportOutcome } from '../../messages/outcome.js';
import { requireProvisioning } from '../release/desired-deployment.js';
import { listClusterCautions } from '../stack/cluster-cautions.js';

/** After a creation: withdraws the permission to format volumes and bootstrap, and tests a write on every member. */
export async function finishCreation(
  session: CommandSession,
  description: ClusterDescription,
): Promise<ClusterSummary> {
  await endFounding(
    session,
    description,
    description.nodes.map(({ name }) => name),
  );
  await using opened = await openObservedCluster(session, description);
  const refusal = await enableAuthentication(session, description, opened);
  if (refusal !== null) throw CommandFailed.of('access-refused', 3, refusal, session.hints.other('status'));
  // Compares the stored shared secret (such as Consul's gossip key) with the members', because members that reuse data from a destroyed
  // cluster may have another one.
  await restoreSharedSecret(session, description);
  // The members are observed before the test write, because an observation opens all SSH sessions in parallel.
  const summary = await describeCluster(session, description, opened);
  const { service } = session.release;
  if (service.keyValue !== undefined) {
    const polling = { clock: opened.observationPorts.clock, stop: session.interrupts.first };
    await runSmokeTest(runnerOf(session), clusterValues(service, opened.reach), polling);
  }
  saySummary(session, summary);
  adviseAfterRepair(session, summary);
  return summary;
}

/** Finishes a repair after which some members may still be down: it skips the test write, and prints the members and the next repair. */
export async function finishPartialRepair(
  session: CommandSession,
  description: ClusterDescription,
  repaired: readonly string[] = [],
): Promise<ClusterSummary> {
  await endFounding(session, description, repaired);
  const summary = await sayCluster(session, description);
  adviseAfterRepair(session, summary);
  return summary;
}

function adviseAfterRepair(session: AccountSession, { repair, differences }: ClusterSummary): void {
  const advice = repair ?? differences;
  if (advice === undefined) return;
  reportOutcome(session, { lines: advice.problems, next: advice.next ?? session.hints.other('status') });
}

/** Withdraws the instances' permission to format volumes and bootstrap. The volumes of `serving` are tagged as holding data. */
export async function endFounding(
  session: AccountSession,
  { nodes }: ClusterDescription,
  serving: readonly string[],
): Promise<void> {
  const { ec2Reads } = session.clients;
  const volumes = nodes.map(({ volumeId }) => volumeId);
  const [instances, existing] = await Promise.all([
    listClusterInstances(ec2Reads, clusterId(session)),
    readVolumeUses(ec2Reads, volumes),
  ]);
  const ids = instances.map(({ id }) => id);
  // Deleting a tag is idempotent, so it may use the client that retries.
  await withdrawInitialise({ ec2: ec2Reads, now: Date.now }, ids, { notAfter: Date.now() + 20_000 });
  if (existing.size > 0) await markFounding(ec2Reads, [...existing.keys()], 'done');
  // Safety rule: a node that reboots during its creation formats its volume and starts unaided, so the run skips the steps that tag it.
  const used = nodes.flatMap(({ name, volumeId }) =>
    serving.includes(name) && existing.has(volumeId) ? [volumeId] : [],
  );
  if (used.length > 0) await ec2Reads.send(initialisedCommand(used));
}

/** After an upgrade: turns authentication on if the cluster was created to require it, and prints the members. */
export async function finishUpgrade(session: CommandSession, description: ClusterDescription): Promise<void> {
  await using opened = await openObservedCluster(session, description);
  // Failing to enable authentication does not fail the upgrade. The summary is printed afterwards, because it says how to log in.
  const refusal = await enableAuthentication(session, description, opened);
  if (refusal !== null) session.say(refusal);
  saySummary(session, await describeCluster(session, description, opened));
}

/** Prints the members and how to connect. */
export async function sayCluster(
  session: MemberSession,
  description: ClusterDescription,
): Promise<ClusterSummary> {
  await using opened = await openObservedCluster(session, description);
  const summary = await describeCluster(session, description, opened);
  saySummary(session, summary);
  return summary;
}

/** Observes every member, and summarises the cluster. */
export async function describeCluster(
  session: MemberSession,
  description: ClusterDescription,
  { observationPorts: observer }: Pick<ObservedCluster, 'observationPorts'>,
): Promise<ClusterSummary> {
  const { clients, cloud, config, release } = session;
  const { cluster, network, launchTemplate: template } = description;
  const seen = await observeCluster(clients, observer, {
    cluster,
    nodes: nodesOf(description),
    template,
    network,
  });
  session.onObservation?.({ kind: 'nodes', seen });
  const [instances, ofSecrets] = await Promise.all([
    listClusterInstances(clients.ec2Reads, clusterId(session)),
    readCautions(session),
  ]);
  const cautions = [...ofSecrets, ...(await readImageCautions(session, instances))];
  const user = requireProvisioning(release).loginUser;
  const route = sshRoute({ ...config, cloud, user, auth: await session.login() });
  const { repair, differences } = await adviseOnNodes(session, description, seen, instances);
  const summary = {
    ...summarise(description, { seen, instances, cautions, roles: release.service.roleNames }, route, config),
    ...summariseDataRepairs(seen, session.hints),
    ...(differences && { differences }),
  };
  // A cluster without instances may not have its secrets yet.
  const isUnobserved = instances.length > 0 && repair.out.length === seen.service.members.length;
  const first = (isUnobserved ? await adviseLostSecrets(session) : null) ?? (await adviseExpiry(session));
  if (first !== null) return { ...summary, repair: { out: repair.out, ...first } };
  // The nodes that a resize is adding are never out, but its run depends on them.
  const isSound = repair.out.length === 0 && repair.cure === undefined && description.resize === undefined;
  return isSound ? summary : { ...summary, repair };
}

/** The warnings about a cluster's secrets. */
export function readCautions(session: MemberSession | CommandSession): Promise<readonly string[]> {
  const { service } = session.release;
  const isRotating = 'operations' in session && session.operations.request.command === 'rotate';
  const now = session.now().getTime();
  return listClusterCautions(storesOf(session), { service, hints: session.hints, isRotating, now });
}

async function runSmokeTest(
  { holder, say, hints }: Runner,
  members: ClusterValues,
  polling: RetryControl,
): Promise<void> {
  const values = new Map([['moult/created', `written by ${holder}`]]);
  await writeWithRetry(members, values, polling);
  const unread = await readWithRetry(members, values, polling);
  if (unread.length > 0) {
    const because = `A written value cannot be read back: ${unread.join(', ')}.`;
    throw CommandFailed.of('value-not-readable', 3, because, hints.other('status'));
  }
  say('a value was written and read on every member');
}

/** Turns authentication on if the cluster was created to require it. Returns the reason for a refusal, or null. */
async function enableAuthentication(
  session: AccountSession,
  description: ClusterDescription,
  { reach }: ObservedCluster,
): Promise<string | null> {
  const { access } = session.release.service;
  const secrets = secretsOf(session);
  // A caller without access to the operator-only secrets cannot have created the cluster with authentication.
  if (access === undefined || (await openAllowedOperatorSecrets(secrets)) === undefined) return null;
  const enabled = await access.enable(accessContext(secrets, description, reach, session.now()), 'if-wanted');
  if (enabled.kind === 'refused') return enabled.because;
  if (enabled.kind === 'enabled') session.say('members now require authentication');
  return null;
}
