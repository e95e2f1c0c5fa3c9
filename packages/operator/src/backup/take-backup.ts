import {
  type BackupContent,
  type BackupManifest,
  listClusterInstances,
  keepImageUntil,
  tagKeys,
  tagOf,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type BackupSupport, CommandFailed, requireCapability } from '@moult/service';
import type { ObservedCluster } from '../provisioned/engine/open-cluster.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { accessContext } from '../provisioned/session/cluster-secrets.js';
import {
  clusterId,
  type ClusterSession,
  secretsOf,
  type CommandSession,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { takeSnapshot } from './backup-content.js';
import { runWhenLeaseIsFree, withBackupLease } from './backup-leases.js';
import { chooseBackupSource, readOriginalSettings, readRunningStack } from './cluster-state.js';
import { checkReplicas } from './damaged-replicas.js';
import { listRunningMembers } from './members.js';
import { backupsOf, deleteBackups } from './stored-backups.js';
import { readBackupPosition } from './survivor-choice.js';
import { timeId } from './upgrade-copies.js';
import { startSnapshots, verifySnapshots, waitForSnapshots } from './volume-backup.js';
import { requireLogins } from '../provisioned/rollout/rejected-logins.js';

/** The options of one backup. */
export interface BackupJob {
  readonly keepDays: number;
  /** Returns the cluster to back up. It runs under the lease. */
  readonly readStack: (leased: ClusterSession) => Promise<ClusterDescription>;
  /** Runs without the lease before volume snapshots are verified, because another command may have closed SSH to this machine. */
  readonly reopenSsh?: () => Promise<void>;
}

/** The facts of a backup. Safety rule: they are read under the same lease as its data, because a later command may change them. */
interface BackupFacts {
  readonly node: string;
  readonly fields: Omit<BackupManifest, 'data' | 'volumes'>;
  readonly saved: BackupContent['saved'];
}

const dayMs = 86_400_000;

/**
 * Takes, verifies and stores a backup, then deletes expired ones. The cluster's lease is free while volume snapshots complete.
 * @throws {CommandFailed} (3) if a lease is taken; (4) if the cluster's state allows no backup.
 */
export function takeBackup(session: CommandSession, job: BackupJob): Promise<BackupManifest> {
  const support = requireCapability(session.release.service, 'backup');
  return session.interrupts.until('when the backup is stored', () =>
    support.method === 'volume'
      ? withBackupLease(session, () => backUpVolumes(session, support, job))
      : withClusterLease(session, (leased) => backUpSnapshot(leased, job)),
  );
}

async function backUpSnapshot(leased: LeasedSession, job: BackupJob): Promise<BackupManifest> {
  const { session } = leased;
  const stack = await job.readStack(session);
  await using opened = await openObservedCluster(session, stack);
  const { node, fields, saved } = await readFacts(leased, stack, opened, job.keepDays);
  await using snapshot = await takeSnapshot(session, opened.reach, node);
  const manifest: BackupManifest = { ...fields, data: { kind: 'snapshot', bytes: snapshot.size } };
  await backupsOf(session).upload(manifest, snapshot, saved);
  const { loader } = requireCapability(session.release.service, 'backup');
  if (loader.kind === 'online')
    await loader
      .noteKept(accessContext(secretsOf(session), stack, opened.reach, session.now()))
      .catch((error: unknown) => {
        session.say(`warning: the state that a restore keeps was not recorded: ${errorMessage(error)}`);
      });
  return await finishBackup(session, manifest);
}

async function backUpVolumes(
  session: CommandSession,
  support: Extract<BackupSupport, { readonly method: 'volume' }>,
  job: BackupJob,
): Promise<BackupManifest> {
  const {
    fields,
    saved,
    started,
    stack: source,
  } = await withClusterLease(session, async (leased) => {
    const stack = await job.readStack(leased.session);
    await using opened = await openObservedCluster(leased.session, stack);
    const facts = await readFacts(leased, stack, opened, job.keepDays);
    const snapshots = await startSnapshots(leased, stack, support, { id: facts.fields.id, node: facts.node });
    return { ...facts, started: snapshots, stack };
  });
  for (const warning of await checkReplicas(session, source)) session.say(`warning: ${warning}`);
  await waitForSnapshots(session, started);
  return runWhenLeaseIsFree(session, async () => {
    await job.reopenSsh?.();
    return withClusterLease(session, async (leased) => {
      // The cluster may have been resized or destroyed during the wait.
      const current = await readRunningStack(leased.session);
      const manifest = { ...fields, ...(await verifySnapshots(leased, current, support, started)) };
      await backupsOf(leased.session).write(manifest, { snapshot: new Uint8Array(), saved });
      return finishBackup(leased.session, manifest);
    });
  });
}

async function readFacts(
  leased: LeasedSession,
  stack: ClusterDescription,
  opened: ObservedCluster,
  days: number,
): Promise<BackupFacts> {
  const { session } = leased;
  const { service } = session.release;
  const support = requireCapability(service, 'backup');
  await requireLogins(session, stack, ['health', 'backup']);
  await checkAlarms(session, opened);
  const now = session.now();
  const { node, version } = await chooseBackupSource(session, opened.observationPorts, stack);
  // Records the leader's own image and release, because before an upgrade, and after an aborted one, the Terraform stack names others.
  const leader = (await listRunningMembers(opened.observationPorts, stack)).find(({ name }) => name === node);
  const imageId = leader?.image ?? stack.imageId;
  const instances = await listClusterInstances(session.clients.ec2Reads, clusterId(session));
  const release = tagOf(instances.find((one) => one.id === leader?.instance)?.tags, tagKeys.release);
  const { nodes: secrets, operators } = secretsOf(session);
  const position = await readBackupPosition(leased, stack, leader, version);
  const originalSettings = await readOriginalSettings(session);
  const fields: BackupFacts['fields'] = {
    version: 1,
    id: timeId(now),
    environment: stack.environment,
    service: service.name,
    serviceVersion: version,
    ...(await readDataFormat(support, opened)),
    release: release ?? stack.release,
    imageId,
    requiresLogin: await support.requiresLogin({ secrets, operators }),
    at: now.toISOString(),
    ...position,
    ...(originalSettings === null ? {} : { originalSettings }),
    expires: new Date(now.getTime() + days * dayMs).toISOString(),
  };
  return { node, fields, saved: await support.secrets({ secrets, operators }) };
}

async function readDataFormat(
  { formatFact }: BackupSupport,
  { observationPorts, reach }: ObservedCluster,
): Promise<Pick<BackupManifest, 'dataFormat'>> {
  if (formatFact === undefined) return {};
  const dataFormat = (await observationPorts.driver.look(reach.nodes)).facts?.[formatFact];
  return dataFormat === undefined ? {} : { dataFormat };
}

/**
 * Safety rule: no backup is taken during an alarm, except that of a full database. The leader may be the corrupt member, and a restore would
 * give its data to every member, clear the alarm, and report a healthy cluster.
 * @throws {CommandFailed} (4)
 */
async function checkAlarms(
  { say, hints }: AccountSession,
  { observationPorts, reach }: ObservedCluster,
): Promise<void> {
  const alarms = (await observationPorts.driver.look(reach.nodes)).unsafe.filter(
    ({ setting }) => setting === 'alarm',
  );
  const corruption = alarms.find(({ value }) => value !== 'NOSPACE');
  if (corruption !== undefined) {
    const because = `A backup could hold corrupt data, because the cluster has the alarm ${corruption.value}. The earlier backups are kept.`;
    throw CommandFailed.of('member-unhealthy', 4, because, hints.other('status'));
  }
  const [full] = alarms;
  if (full !== undefined)
    say(
      `warning: the backup is taken during the alarm ${full.value}, and a restore brings its cause back: ${full.because}`,
    );
}

/** Protects a stored backup's image, and deletes expired backups. Call it under the lease. */
async function finishBackup(session: AccountSession, manifest: BackupManifest): Promise<BackupManifest> {
  const { imageId } = manifest;
  // Protects the backup's image from `image prune`. A failure is only a warning, because any image of the same minor version can restore
  // the backup.
  await keepImageUntil(session.clients.ec2Reads, imageId, manifest.expires).catch((error: unknown) => {
    session.say(`warning: ${imageId} is not protected from image prune: ${errorMessage(error)}`);
  });
  await deleteExpired(session, manifest.id);
  return manifest;
}

/** Deletes expired and incomplete backups. Safety rule: the backup `stored` remains, even if it has expired while it was taken. */
async function deleteExpired(session: AccountSession, stored: string): Promise<void> {
  const { complete, incomplete } = await backupsOf(session).list();
  const expired = complete.filter(
    ({ id, expires }) => id !== stored && Date.parse(expires) < session.now().getTime(),
  );
  const ids = [...incomplete, ...expired.map((one) => one.id)];
  await deleteBackups(session, ids);
  for (const id of ids)
    session.say(`deleted the ${incomplete.includes(id) ? 'incomplete' : 'expired'} backup ${id}`);
}
