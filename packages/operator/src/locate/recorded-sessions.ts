import { CommandFailed } from '@moult/service';
import type { Config } from '../account/settings/config.js';
import { lockFileName } from '../definition/lock-file.js';
import type { DesiredDeployment } from '../provisioned/release/desired-deployment.js';
import {
  type ClusterSession,
  readCurrentStackState,
  recordsOf,
  type CommandSession,
  clusterLabel,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { observeCurrentRun, runUnderWay } from '../state/current-run.js';
import { type DefinedCluster, definedConfig } from './defined-cluster.js';
import { toDeployment } from './defined-release.js';
import {
  type Deployed,
  releaseName,
  settledDeployment,
  type DeploymentRecord,
  readDeployment,
} from '../state/deployment-record.js';
import { findLocalImageId } from './pinned-image.js';
import { readRunning } from './running.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { isOngoing } from '../rollout/situation.js';
import { isLockedOut } from '../provisioned/stack/choose-spec.js';
import { applyStack } from '../provisioned/rollout/apply-stack.js';

/**
 * Returns a session for the recorded deployment: the target of an unfinished run, or else the one that the nodes run. Without a deployment
 * record, it returns `opened` unchanged.
 */
export async function loadRecordedSession<Session extends ClusterSession>(
  cluster: DefinedCluster,
  opened: Session,
): Promise<Session> {
  const [{ record, releases, dataReleases }, last] = await Promise.all([
    readRunning(opened),
    observeCurrentRun(recordsOf(opened)),
  ]);
  if (record === null) return opened;
  const { current, previous } = record;
  const run = runUnderWay(last);
  const session = deployedSession(await withRunningKeyPair(cluster, opened), opened, {
    to: current,
    from: previous,
  });
  const { previous: back } = session.release;
  const isBack =
    settledDeployment(record, run === null ? (dataReleases ?? releases) : [run.release]) !== current;
  if (back?.config === undefined) return session;
  return {
    ...session,
    recorded: [session.release, back],
    ...(isBack && { release: back, config: back.config }),
  };
}

/**
 * Overrides the cluster's key pair with the one in its launch template, because a different key pair would replace every instance, which
 * only `apply` may do.
 */
export async function withRunningKeyPair(
  cluster: DefinedCluster,
  opened: AccountSession,
): Promise<DefinedCluster> {
  const keyPair = (await readCurrentStackState(opened))?.description?.choices?.keyPair;
  if (keyPair === undefined) return cluster;
  const { invocation } = cluster;
  return { ...cluster, invocation: { ...invocation, options: { ...invocation.options, keyPair } } };
}

/** Returns a session that moves the cluster to the deployment `to`, with `from` as the target of a rollback. */
export function deployedSession<Session extends ClusterSession>(
  cluster: DefinedCluster,
  opened: Session,
  { to, from }: { readonly to: Deployed; readonly from: Deployed | null },
): Session {
  const release = buildDeployment(cluster, to);
  // A volume cannot shrink, so a rollback keeps its size.
  const sizeGiB = Math.max(to.definition.volume.sizeGiB, from?.definition.volume.sizeGiB ?? 0);
  const previous =
    from === null ? {} : { previous: buildDeployment(cluster, from, { dataVolumeGiB: sizeGiB }) };
  const { requireRehearsal } = cluster;
  return { ...opened, release: { ...release, ...previous }, config: release.config, requireRehearsal };
}

function buildDeployment(
  cluster: DefinedCluster,
  deployed: Deployed,
  overrides: Readonly<Partial<Config>> = {},
): DesiredDeployment & { readonly config: Config } {
  const { definition, imageId } = deployed;
  const config = { ...definedConfig(cluster, definition), imageId, ...overrides };
  const deployment = toDeployment(definition, cluster.service, releaseName(deployed));
  const isolation = cluster.rehearsed?.isolation;
  return { ...deployment, ...(isolation && { stack: { ...deployment.stack, isolation } }), config };
}

/**
 * The working tree's definition with its pinned image.
 * @throws {CommandFailed} (4) if the image was not built, or not copied to this account and region.
 */
export async function resolveWantedDeployment(
  cluster: DefinedCluster,
  session: AccountSession,
): Promise<Deployed> {
  const { definition, pinned, hints } = cluster;
  const { account, clients, config } = session;
  const missing = (because: string): CommandFailed =>
    CommandFailed.of('image-not-found', 4, because, hints.other('build'));
  if (pinned === null)
    throw missing(
      `${lockFileName} has no image for this definition of ${definition.name}. Build it, and commit the lock file.`,
    );
  const imageId = await findLocalImageId(clients.ec2Reads, pinned, { account, region: config.region });
  const variant = cluster.rehearsed?.variant;
  if (imageId !== null) return { definition, imageId, ...(variant === undefined ? {} : { variant }) };
  throw missing(
    `The pinned image ${pinned.imageId} is in ${pinned.region} of the account ${pinned.account}, and has no copy here yet.`,
  );
}

/** Allows SSH from this machine without changing the definition, so that the members can be checked before anything else is changed. */
export async function openRecordedSsh(cluster: DefinedCluster, opened: CommandSession): Promise<void> {
  const session = await loadRecordedSession(cluster, opened);
  const { stack, situation } = await readProvisioned(session);
  // Terraform is not applied during an unfinished run, because a rollback first resumes that run, which opens SSH itself.
  if (stack !== null && !isOngoing(situation) && (await isLockedOut(session, stack)))
    await applyStack(session);
}

/** Reads the deployment record. Throws {@link CommandFailed} (4) if there is none. */
export async function requireRecord(session: AccountSession): Promise<DeploymentRecord> {
  const record = await readDeployment(recordsOf(session));
  if (record === null) throw createNoClusterRefusal(session);
  return record;
}

/** The refusal of a command that needs a cluster created from a definition. Pure. */
export function createNoClusterRefusal({ config, hints }: AccountSession): CommandFailed {
  const because = `${clusterLabel(config)} does not exist, or was not created from a definition.`;
  return CommandFailed.of('no-cluster', 4, because, hints.other('apply'));
}

/** A node may have run the current or the previous definition. If they differ, the session has both, so that each node keeps its own. */
export async function loadBothDefinitions(
  cluster: DefinedCluster,
  recorded: ClusterSession,
): Promise<ClusterSession> {
  const { current, previous } = await requireRecord(recorded);
  if (previous === null || releaseName(previous) === releaseName(current)) return recorded;
  return deployedSession(await withRunningKeyPair(cluster, recorded), recorded, {
    to: current,
    from: previous,
  });
}
