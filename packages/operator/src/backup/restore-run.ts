import { type RestoreEntry, type RestoreStage, S3RestoreJournal } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, requireCapability } from '@moult/service';
import { updateRestoredRecords } from '../state/records.js';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { fenceRuns } from '../state/with-operation.js';
import { buildConnectionTarget, openObservedCluster } from '../provisioned/rollout/open-run.js';
import {
  recordsLocation,
  recordsOf,
  type AccountSession,
  type MemberSession,
  type ClusterSession,
} from '../provisioned/session/cluster-session.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { createRefusal } from '../state/describe-operation.js';
import { chooseLoader, type RestoreJob } from './restore-data.js';
import { type InstanceRules, provideInstances } from './restore-instances.js';
import { RestoreNodes } from './restore-nodes.js';
import { RestoreStages } from './restore-stages.js';

/** The fields that every journal entry of one restore has. */
type RestoreIdentity = Pick<RestoreEntry, 'backup' | 'recovery' | 'reset' | 'restore'>;

/** A confirmed restore. */
export interface RestoreRun extends InstanceRules {
  readonly restore: string;
  /** The stack, with the image that new instances get. */
  readonly stack: ClusterDescription;
  /** The service version of that image. */
  readonly serviceVersion: string;
  /** The size of the volume or snapshot that is loaded. */
  readonly sizeGiB: number;
  /** Returns the data to load, once every node has an instance. */
  readonly findJob: (nodes: RestoreNodes) => Promise<RestoreJob & RestoreIdentity>;
}

/** The stages that work on members, in order. */
const stages = ['prepare', 'stop', 'load', 'start', 'finish'] as const;

/**
 * Runs a restore from its last recorded stage, and returns the service's warnings. After the loss of an instance it continues with a new
 * one, at most once for each node, so that instances that keep failing do not keep it running.
 */
export async function runRestore(leased: LeasedSession, run: RestoreRun): Promise<readonly string[]> {
  const { session, signals } = leased;
  const { restore, stack } = run;
  const target = await buildConnectionTarget(session, stack);
  for (let losses = 0; ; losses += 1) {
    // Reads the restore's state again under the lease, because another command may have run since the confirmation prompt.
    const entry = await readUnfinishedRestore(recordsOf(session));
    if (entry !== null && entry.restore !== restore)
      throw createRefusal({ kind: 'restore', entry }, session.operations);
    await using nodes = new RestoreNodes(leased, target, run);
    try {
      await provideInstances(nodes, run);
      await requireReachable(nodes);
      return await runStages(nodes, await run.findJob(nodes), entry?.stage);
    } catch (error) {
      signals.leave.throwIfAborted();
      const lost = await nodes.findLost();
      if (lost.length === 0 || losses === stack.nodes.length) throw await addChoices(nodes, error);
      for (const { name, instance } of lost)
        session.say(`${name} has lost its instance ${instance}; the restore continues with a new one`);
    }
  }
}

/** Turns a halt into a choice for the operator. Its next command only reads, because resuming would meet the same cause again. */
async function addChoices({ leased, cluster, members }: RestoreNodes, error: unknown): Promise<unknown> {
  const { hints } = leased.session;
  if (!(error instanceof CommandFailed) || error.next !== hints.other('restore').text) return error;
  const guests = await cluster.ports.eyes.guests(members.map(({ instance }) => instance)).catch(() => []);
  const silent = guests.flatMap(({ instance, answer }) => (answer.kind === 'silent' ? instance : []));
  return CommandFailed.of(
    'restore-unfinished',
    3,
    [
      error.message,
      ...(silent.length === 0
        ? []
        : [`Decide whether ${silent.join(', ')} hang, and stop only those that do.`]),
      `Decide how to continue. Either remove the cause, and resume: ${hints.other('restore').text}`,
      'It replaces an instance that you stop, and a data volume that you delete.',
      `Or give up this source, and then restore another: ${hints.other('restore', '--abandon').text}`,
    ],
    hints.other('status'),
  );
}

/** Safety rule: an unreachable instance is not replaced without consent, because the fault may be on the operator's side. */
async function requireReachable(nodes: RestoreNodes): Promise<void> {
  for (const member of nodes.members)
    await nodes
      .scripts(member)
      .open()
      .catch((error: unknown) => {
        throw CommandFailed.of(
          'member-unhealthy',
          4,
          [
            `The instance ${member.instance} of ${member.name} is unreachable: ${errorMessage(error)}`,
            `Decide whether ${member.instance} hangs: check your SSH access first. If it does, stop it, and the same command replaces it.`,
          ],
          nodes.leased.session.hints.other('status'),
        );
      });
}

/** Each stage is recorded before it begins, and is repeated from its start if the command was killed. */
async function runStages(
  nodes: RestoreNodes,
  job: RestoreJob & RestoreIdentity,
  recorded: RestoreStage | undefined,
): Promise<readonly string[]> {
  const { session } = nodes.leased;
  const isOnline =
    chooseLoader(requireCapability(nodes.target.service, 'backup'), job.manifest).kind === 'online';
  // A service that loads its backup while running resumes from `stop` instead of `start`: its members may have accepted writes since, so
  // their volumes need new snapshots.
  const reached = isOnline && recorded === 'start' ? 'stop' : recorded;
  const remaining = stages.slice(
    Math.max(
      stages.findIndex((stage) => stage === reached),
      0,
    ),
  );
  const mixedStages = listMixedStages(nodes, job, isOnline);
  const members = new RestoreStages(nodes, job);
  if (remaining.includes('load')) await members.keepState();
  for (const stage of remaining) {
    // A recovery has stopped the members and taken their snapshots in order to choose its source.
    if (stage === 'stop' && job.recovery !== undefined) continue;
    await recordStage(session, job, stage, mixedStages.includes(stage) ? { mixed: true } : {});
    await members[stage]().catch(async (error: unknown) => {
      // An interrupt leaves the recovery of a point in time running, because it can take hours.
      if (job.time !== undefined) nodes.leased.signals.leave.throwIfAborted();
      // A failure in `prepare` abandons the restore if the cluster is as before. One that it has created is still empty, and stays guarded.
      if (
        stage === 'prepare' &&
        job.recovery === undefined &&
        !(await hasCreatedCluster(session, job.restore))
      )
        await recordStage(session, job, 'abandoned');
      else if (error instanceof CommandFailed && error.next === undefined)
        throw nodes.createHalt(error.message);
      throw error;
    });
  }
  // A recovery keeps the data of a member, which any finalization may have reached.
  if (job.recovery === undefined) {
    const from = job.backup.environment === session.config.environment ? job.manifest.at : null;
    await updateRestoredRecords(recordsOf(session), {
      from,
      by: session.holder,
      at: session.now().toISOString(),
    });
  }
  await recordStage(session, job, 'done');
  return members.cautions;
}

/** The stages during which only a restore can bring the members into a usable state. */
function listMixedStages(
  { target }: RestoreNodes,
  { reset }: RestoreJob,
  isOnline: boolean,
): readonly RestoreStage[] {
  // Emptied members have no data until the backup is loaded.
  if (isOnline) return reset === true ? ['load', 'start'] : [];
  // Members that do not admit clients yet may lack data, and only a restore lets clients in.
  return target.service.backup?.admission === undefined ? ['load'] : ['load', 'start'];
}

/** Appends an entry to the journal of restores, and invalidates the runs that were planned before it. Call it under the lease. */
export async function recordStage(
  session: MemberSession,
  { restore, backup, recovery, reset }: RestoreIdentity,
  stage: RestoreStage,
  more: Pick<RestoreEntry, 'mixed'> = {},
): Promise<void> {
  const entry = { restore, backup, stage, by: session.holder, at: session.now().toISOString() };
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record({
    ...entry,
    ...more,
    ...(recovery && { recovery }),
    ...(reset && { reset }),
  });
  await fenceRuns(recordsOf(session), `${session.holder} ${stage}`);
}

/**
 * The nodes whose data volume was deleted, or has been replaced by a blank one. Safety rule: a restore does not resume with one once its
 * members have started, because loading again would discard their new writes.
 * @throws {CommandFailed} (4)
 */
export async function findVolumeLosses(
  session: ClusterSession,
  stack: ClusterDescription,
  entry: RestoreEntry | null,
): Promise<readonly string[]> {
  await using opened = await openObservedCluster(session, stack);
  const { volumes } = await opened.observationPorts.eyes.cloud(
    stack.cluster,
    stack.nodes.map(({ volumeId }) => volumeId),
  );
  const losses = stack.nodes.flatMap(({ name, volumeId }) =>
    volumes.some(({ id, history }) => id === volumeId && history === 'initialised') ? [] : [name],
  );
  if (losses.length === 0 || !hasStarted(entry)) return losses;
  const because = `${losses.join(', ')} lost the data volume after the members had started. End the restore, and then repair the cluster or restore it again.`;
  throw CommandFailed.of('restore-unfinished', 4, because, session.hints.other('restore', '--abandon'));
}

/** Whether a restore's members may have accepted writes on the restored data. Pure. */
export function hasStarted(entry: RestoreEntry | null): boolean {
  return entry?.stage === 'start' || entry?.stage === 'finish';
}

/** Whether this restore has created the cluster. */
export async function hasCreatedCluster(session: AccountSession, restore: string): Promise<boolean> {
  const { entries } = await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).read();
  return entries.some((one) => one.restore === restore && one.stage === 'create');
}
