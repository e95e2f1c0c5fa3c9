import { randomUUID } from 'node:crypto';
import {
  type BackupManifest,
  type RestoreEntry,
  S3RestoreJournal,
  type SurvivorRecovery,
  type SurvivorSource,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { addInitialSize, isPartitioned } from '../provisioned/rollout/lost-replicas.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { adviseDamagedSource, canRecover, diagnoseStack } from '../provisioned/rollout/repair-advice.js';
import { chooseRepairDeployment, recreateVolumes } from '../provisioned/rollout/repair-target.js';
import { observeStack } from '../provisioned/rollout/stack-target.js';
import {
  clusterLabel,
  recordsLocation,
  recordsOf,
  type CommandSession,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { defaults } from '../provisioned/session/resolve-settings.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { observeCurrentRun } from '../state/current-run.js';
import { readRestoreBlocker, readUnfinishedRestore } from '../state/restore-record.js';
import { createDecline } from '../messages/outcome.js';
import { knownNodes } from '../rollout/known-nodes.js';
import { openSsh, readRunningStack } from './cluster-state.js';
import { createRefusal } from '../state/describe-operation.js';
import { checkCertificates, checkCredentials } from './restore-checks.js';
import type { RestoreNodes } from './restore-nodes.js';
import { sayConsequences, sayServiceSteps } from './restore-notices.js';
import { findVolumeLosses, hasStarted, recordStage, type RestoreRun, runRestore } from './restore-run.js';
import { snapshotBestSurvivor } from './survivor-choice.js';
import { sayRecoveryDowntime } from './survivor-downtime.js';
import { planReplicaRecovery, snapshotReplicas } from './survivor-replicas.js';

/** The options of a recovery. */
interface RecoveryRequest {
  /** The node whose data is used. Default: the most advanced survivor. */
  readonly node: string | undefined;
  readonly confirm: (question: string) => Promise<boolean>;
}

/** A confirmed recovery. */
interface Confirmed {
  /** The result of `identifyHistory` before the cluster was diagnosed. */
  readonly history: string;
  /** The journal entry that it resumes, or null. */
  readonly entry: RestoreEntry | null;
  readonly recovery: SurvivorRecovery;
  readonly unreachable: readonly string[];
}

/** Rebuilds a cluster that has lost its quorum from the data of one surviving member. It resumes an unfinished recovery. */
export async function recoverFromSurvivor(session: CommandSession, request: RecoveryRequest): Promise<void> {
  const { service } = session.release;
  if (!canRecover(service))
    throw CommandFailed.of('not-supported', 1, `Moult cannot recover ${service.name} from a survivor.`);
  const history = await identifyHistory(session);
  const entry = await findResumed(session);
  await openSsh(session);
  const stack = await addInitialSize(session, await requireStack(session));
  const [node] = request.node === undefined ? [] : knownNodes([request.node], stack);
  await checkCertificates(session);
  const seen = await observeStack(session, stack);
  // Safety rule: once the members have started, an unreachable one may be serving, and is not shut down.
  const unreachable = hasStarted(entry) ? [] : findUnreachable(seen);
  const planSingle = (): SurvivorRecovery =>
    entry === null ? beginRecovery(session, stack, seen, node) : resumeRecovery(session, entry, node);
  const recovery = isPartitioned(service)
    ? planReplicaRecovery(session, { stack, seen }, entry, node)
    : planSingle();
  const losses = await findVolumeLosses(session, stack, entry);
  await sayConsequences(session, recovery, unreachable);
  if (!hasStarted(entry)) await sayRecoveryDowntime(session, stack, seen, listCandidates(recovery));
  await checkCredentials(session, entry);
  const label = clusterLabel(session.config);
  if (!(await request.confirm(`Stop ${label} and rebuild it from a survivor?`))) throw createDecline();
  await recreateVolumes(session, stack, losses);
  const confirmed = { history, entry, recovery, unreachable: unreachable.map(({ id }) => id) };
  await session.interrupts.until('before the next step of the recovery', () =>
    withClusterLease(session, (leased) => runRecovery(leased, confirmed)),
  );
}

/** Unlike the restore of a backup, a recovery keeps the volumes of a cluster without instances. */
async function requireStack(session: CommandSession): Promise<ClusterDescription> {
  const { stack } = await readProvisioned(session);
  if (stack === null && (await readUnfinishedRestore(recordsOf(session))) !== null) {
    const because =
      'The cluster was destroyed during its recovery. Abandon that, and then restore a backup or a copy.';
    throw CommandFailed.of('no-cluster', 4, because, session.hints.other('restore', '--abandon'));
  }
  return stack ?? readRunningStack(session);
}

/** The running instances that do not respond. Safety rule: if none responds, the fault is probably on the operator's side. Pure. */
function findUnreachable({ cloud, guests }: Observation): Observation['cloud']['instances'] {
  const running = cloud.instances.filter(({ state }) => state === 'running');
  const silent = running.filter(
    ({ id }) => !guests.some((one) => one.instance === id && one.answer.kind === 'answered'),
  );
  if (silent.length === 0 || silent.length < running.length) return silent;
  const because =
    'No instance is reachable, so the cluster may still serve clients. Decide whether they hang: check your SSH access first. If they do, stop them and repeat this command.';
  throw CommandFailed.of('member-unhealthy', 4, because);
}

/** Safety rule: a recovery is refused while a quorum can repair the cluster, and does not choose a source while a repair would lose nothing. Pure. */
function beginRecovery(
  { hints, release }: AccountSession,
  stack: ClusterDescription,
  seen: Observation,
  node: string | undefined,
): SurvivorRecovery {
  const diagnosis = diagnoseStack(release.service, stack, seen);
  const { out, lost, next, damaged = [], troubled = [] } = diagnosis;
  const refuse = (...because: readonly string[]): CommandFailed =>
    CommandFailed.of('recovery-refused', 4, because, hints.other('status'));
  // A misread log must not block a recovery, so a damaged member counts if the operator names it.
  const survivors = stack.nodes
    .map(({ name }) => name)
    .filter((name) => !lost.includes(name) || (name === node && damaged.includes(name)));
  if (out.length < stack.nodes.length / 2 && next?.kind !== 'restore')
    throw refuse('The cluster has a quorum, so it needs no recovery from a survivor.');
  if (survivors.length === 0)
    throw refuse(
      'No member has intact data any more.',
      ...adviseDamagedSource({ release, hints }, diagnosis),
    );
  if (node !== undefined) return { survivors, named: node };
  // Timeouts alone do not show that the quorum is lost: a member must say so.
  const isLeaderless = seen.service.members.some(
    ({ answer }) => answer.kind === 'answered' && answer.leader === null,
  );
  // A member that is down for a cause such as a bad setting still has its data.
  const mayReturn = seen.service.members.some(
    (one) => one.answer.kind === 'silent' && troubled.includes(one.node),
  );
  const isStuck = !mayReturn && (isLeaderless || isTooFullToRebuild(seen, lost));
  if (next === null ? !isStuck : next.kind !== 'restore')
    throw refuse(
      'A majority may still have its data, so a repair would lose no write. If that data is damaged, name the node to use: --from-survivor NODE.',
    );
  return { survivors };
}

/**
 * Whether a full database is all that keeps a lost member from being rebuilt. Its limit can be raised only while every member runs, so only
 * a recovery helps. Safety rule: no other alarm counts, because the most advanced survivor may be a corrupt one. Pure.
 */
function isTooFullToRebuild({ service: { unsafe } }: Observation, lost: readonly string[]): boolean {
  return lost.length > 0 && unsafe.length > 0 && unsafe.every(({ value }) => value === 'NOSPACE');
}

function listCandidates({ named, survivors }: SurvivorRecovery): readonly string[] {
  return named === undefined ? survivors : [named];
}

function resumeRecovery(
  session: CommandSession,
  entry: RestoreEntry,
  node: string | undefined,
): SurvivorRecovery {
  const { recovery = { survivors: [] } } = entry;
  if (node === undefined || node === recovery.source?.node) return recovery;
  // Safety rule: the source is fixed once loading has begun, because the other survivors' data may be gone.
  if (entry.stage !== 'prepare') throw createRefusal({ kind: 'restore', entry }, session.operations);
  return { survivors: recovery.survivors, named: node };
}

/** A text that changes with every restore and every run. */
async function identifyHistory(session: AccountSession): Promise<string> {
  const { entries } = await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).read();
  return JSON.stringify([entries.length, (await observeCurrentRun(recordsOf(session))).pointer.record]);
}

/** The recovery to resume, or null. One that was abandoned while it loaded continues with its source. */
async function findResumed(session: CommandSession): Promise<RestoreEntry | null> {
  const entry = await readRestoreBlocker(recordsOf(session));
  if (entry === null) return null;
  // Safety rule: the members of a partly loaded restore have different histories, so their log positions cannot be compared.
  if (entry.recovery === undefined) throw createRefusal({ kind: 'restore', entry }, session.operations);
  return entry.stage === 'abandoned' ? { ...entry, stage: 'load' } : entry;
}

async function runRecovery(
  leased: LeasedSession,
  { history, entry, recovery, unreachable }: Confirmed,
): Promise<void> {
  const { session } = leased;
  if ((await identifyHistory(session)) !== history)
    throw CommandFailed.of(
      'under-way',
      4,
      'Another command has changed the cluster since the confirmation.',
      session.hints.other('status'),
    );
  const candidates = listCandidates(recovery);
  // After an aborted upgrade, the nodes run different images. All get the newest that a candidate has run, which reads every candidate's data.
  const {
    description: stack,
    image,
    ranImageId,
  } = await chooseRepairDeployment(
    session,
    await requireStack(session),
    { nodes: candidates, rebuild: false },
    candidates,
  );
  const backup = { environment: stack.environment, id: 'survivor' };
  const identity = { restore: entry?.restore ?? `restore-${randomUUID()}`, backup, recovery };
  await recordStage(session, identity, entry?.stage ?? 'prepare');
  let { source } = recovery;
  const kept = isPartitioned(session.release.service) ? candidates : undefined;
  const findJob: RestoreRun['findJob'] = async (nodes) => {
    source ??= await (kept
      ? snapshotReplicas(nodes, kept)
      : snapshotBestSurvivor(nodes, candidates, recovery.named !== undefined));
    const manifest = describeSource(nodes, source);
    // No secrets are saved, because a survivor's data has the cluster's own logins.
    return {
      ...identity,
      recovery: { ...recovery, source },
      survivor: source.node,
      kept,
      manifest,
      snapshot: new Uint8Array(),
      saved: new Map(),
    };
  };
  const images = [ranImageId, stack.imageId];
  const cautions = await runRestore(leased, {
    restore: identity.restore,
    sizeGiB: stack.choices?.dataVolumeGiB ?? defaults.dataVolumeGiB,
    stack,
    serviceVersion: image.serviceVersion,
    images,
    unreachable,
    findJob,
  });
  session.say(
    `done: ${clusterLabel(session.config)} has the data of ${[...new Set([source?.node, ...(kept ?? [])])].join(', ')}, and every member is healthy`,
  );
  session.frontend.onResult({ survivor: source?.node });
  sayServiceSteps(session, cautions);
}

function describeSource(
  { target, serviceVersion }: RestoreNodes,
  { at, ...volume }: SurvivorSource,
): BackupManifest {
  const { environment, release, imageId } = target.description;
  const data = { kind: 'volume', ...volume } as const;
  return {
    version: 1,
    id: 'survivor',
    environment,
    service: target.service.name,
    serviceVersion,
    release,
    imageId,
    requiresLogin: false,
    at,
    expires: at,
    data,
  };
}
