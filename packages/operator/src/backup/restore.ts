import { randomUUID } from 'node:crypto';
import type { RestoreEntry } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed, type KeptState, requireCapability } from '@moult/service';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { createDecline } from '../messages/outcome.js';
import { create } from '../provisioned/rollout/create.js';
import { hasRecordsSince } from '../provisioned/logins/restored-logins.js';
import { applyStack } from '../provisioned/rollout/apply-stack.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { recreateVolumes } from '../provisioned/rollout/repair-target.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import { chooseImage } from '../provisioned/session/choose-image.js';
import {
  clusterLabel,
  type ClusterSession,
  secretsOf,
  recordsOf,
  type CommandSession,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { defaults } from '../provisioned/session/resolve-settings.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { isBare } from '../rollout/situation.js';
import { checkCluster } from './check-cluster.js';
import { chooseBackup } from './choose-backup.js';
import { openSsh, readRunningStack } from './cluster-state.js';
import { refuseIncompatible } from './compatibility.js';
import { replaceVolumes } from './discard-volumes.js';
import { sayArchiveDowntime, sayDowntime } from './downtime-estimate.js';
import { presetPlacement, refuseOtherPlacement } from './initial-size.js';
import { needsReset, previewKept } from './online-data.js';
import { createRefusal } from '../state/describe-operation.js';
import { parsePointInTime } from './point-in-time.js';
import { checkCertificates, checkCredentials } from './restore-checks.js';
import type { RestoreJob } from './restore-data.js';
import { sayApplicationSteps, sayLostWrites, sayServiceSteps } from './restore-notices.js';
import { findVolumeLosses, recordStage, runRestore } from './restore-run.js';
import { refuseDamagingRestore } from './restored-version.js';
import type { Restorable } from './stored-backups.js';
import { recoverFromSurvivor } from './survivor-recovery.js';

/** The operand and options of `restore`. */
export interface RestoreRequest {
  /** The id of the backup to restore. Default: the backup of an unfinished restore, or else the newest. */
  readonly id: string | undefined;
  /** The environment that has the backup. Default: the session's. */
  readonly from: string | undefined;
  /** A point in time to restore from the archive of `from`, instead of a backup. */
  readonly to?: string | undefined;
  /** Rebuilds the cluster from a surviving member instead. `id` then names its node. Default: the most advanced one. */
  readonly fromSurvivor?: boolean | undefined;
  readonly confirm: (question: string) => Promise<boolean>;
  /** Creates the cluster from its definition if no instances exist to restore into. Omit for a ready-made release, which has `create`. */
  readonly creator?: () => Promise<Creator>;
}

/** The restore of a backup, with the backup's place in the journal. */
type BackupJob = Pick<RestoreEntry, 'backup'> & RestoreJob;

/** Creates a cluster, which `session` then works on. */
interface Creator {
  readonly session: ClusterSession;
  readonly create: () => Promise<void>;
}

type AdmittedCreator = Creator & { readonly session: CommandSession; readonly isNew: boolean };

/**
 * Replaces all data of a cluster by a backup, and creates the cluster first if there is none; or rebuilds it from a survivor. It resumes an
 * unfinished restore.
 */
export async function restore(session: CommandSession, given: RestoreRequest): Promise<void> {
  requireCapability(session.release.service, 'backup');
  const request = resolveTime(given, session);
  const { id, from, fromSurvivor, confirm } = request;
  if (fromSurvivor === true && from !== undefined)
    throw CommandFailed.ofInput(
      '--from-survivor uses a member of this cluster, so it cannot be combined with --from.',
    );
  if (fromSurvivor === true) return recoverFromSurvivor(session, { node: id, confirm });
  const unfinished = await readUnfinishedRestore(recordsOf(session));
  if (unfinished?.recovery === undefined) return restoreBackup(session, request, unfinished);
  if (id !== undefined || from !== undefined)
    throw createRefusal({ kind: 'restore', entry: unfinished }, session.operations);
  return recoverFromSurvivor(session, { node: undefined, confirm });
}

/** A point in time takes the place of a backup's id, also in the journal. */
function resolveTime({ to, ...request }: RestoreRequest, { now }: AccountSession): RestoreRequest {
  if (to === undefined) return request;
  if (request.id !== undefined || request.fromSurvivor === true)
    throw CommandFailed.ofInput('--to uses an archive: name no backup or survivor.');
  return { ...request, id: parsePointInTime(to, now()) };
}

async function restoreBackup(
  session: CommandSession,
  request: RestoreRequest,
  unfinished: RestoreEntry | null,
): Promise<void> {
  const chosen = await chooseBackup(session, request, unfinished);
  const { manifest } = chosen;
  const creator = await checkTarget(session, chosen, { ...request, unfinished });
  await checkCertificates(session);
  // Safety rule: the backup is decrypted and verified before anything is changed.
  const content = await chosen.read();
  await refuseOtherPlacement(session, { manifest, ...content });
  const label = clusterLabel(session.config);
  const stack = creator === null ? await readRunningStack(session) : null;
  const losses = stack === null ? [] : await findVolumeLosses(session, stack, unfinished);
  await sayEffects(session, chosen, stack);
  const isOwnBackup = await hasRecordsSince(session, manifest);
  const kept = await previewKept(session, { manifest, ...content, isOwnBackup }, { stack, unfinished });
  await checkCredentials(session, unfinished);
  if (!(await request.confirm(`${creator?.isNew === true ? 'Create' : 'Stop'} ${label} and restore it?`)))
    throw createDecline();
  const backup = { environment: manifest.environment, id: manifest.id };
  const id = unfinished?.restore ?? `restore-${randomUUID()}`;
  const job = { ...content, ...chosen, backup, restore: id, isOwnBackup, hasWarned: kept?.warning != null };
  if (stack !== null) await prepareStack(session, stack, losses);
  if (creator === null) await openSsh(session);
  else {
    await createTarget(session, creator, { job, kept });
  }
  const cautions = await session.interrupts.until('before the next step of the restore', () =>
    withClusterLease(creator?.session ?? session, (leased) => loadBackup(leased, job)),
  );
  session.say(`done: ${label} has the data of ${nameSource(chosen)}, and every member is healthy`);
  session.frontend.onResult({ backup });
  await sayApplicationSteps(session, manifest, job.restore);
  sayServiceSteps(session, cautions);
}

/** Creates the cluster that the backup is loaded into, on blank volumes. */
async function createTarget(
  session: CommandSession,
  creator: AdmittedCreator,
  { job, kept }: { readonly job: BackupJob; readonly kept: KeptState | null },
): Promise<void> {
  await withClusterLease(session, async (leased) => {
    await recordStage(leased.session, job, 'create');
    await kept?.record();
  });
  if (creator.isNew) await replaceVolumes(creator.session, job.restore);
  await checkCertificates(creator.session);
  await presetPlacement(creator.session, job);
  return creator.create();
}

/** Lets Terraform replace lost volumes, and return to the release of a restore that another one has interrupted. */
async function prepareStack(
  session: CommandSession,
  stack: ClusterDescription,
  losses: readonly string[],
): Promise<void> {
  if (stack.release === session.release.name) await recreateVolumes(session, stack, losses);
  else await applyStack(session);
}

async function sayEffects(
  session: AccountSession,
  chosen: Restorable,
  stack: ClusterDescription | null,
): Promise<void> {
  await sayLostWrites(session, chosen);
  if (chosen.time === undefined) await sayDowntime(session, chosen.manifest, stack);
  else await sayArchiveDowntime(session);
}

const nameSource = ({ time, manifest }: Restorable): string => time ?? `backup ${manifest.id}`;

/** Refuses a backup that the cluster's image cannot load. Returns null if the cluster exists. */
async function checkTarget(
  session: ClusterSession,
  backup: Restorable,
  request: RestoreRequest & { readonly unfinished: RestoreEntry | null },
): Promise<AdmittedCreator | null> {
  const { situation, last, stack } = await readProvisioned(session);
  const isNew = isBare(situation);
  // Safety rule: a restore resumes creating the cluster only if it began that creation itself. It never rolls out an edit or a newer image
  // to a running cluster.
  const isCreating = request.unfinished?.stage === 'create' && last.pointer.record?.intent === 'create';
  if (!isNew && !isCreating) {
    await checkCluster(session, backup);
    return null;
  }
  const creator = (isNew ? await request.creator?.() : undefined) ?? buildReleaseCreator(session, backup);
  const { clients, release, config, hints } = creator.session;
  const image = await chooseImage(clients.ec2Reads, release, config.imageId ?? null, hints);
  // The authentication setting is not compared when a restore resumes, because an interrupted creation may have written only some of its
  // secrets.
  const login = request.unfinished === null ? { requiresLogin: await willRequireLogin(creator.session) } : {};
  refuseIncompatible(creator.session, backup, {
    serviceVersion: image.serviceVersion,
    ...chooseSize(config),
    isNew,
    ...login,
  });
  await refuseDamagingRestore(creator.session, backup, { image, stack });
  return { ...creator, session: assignCommand(creator.session, 'restore'), isNew };
}

function chooseSize({
  dataVolumeGiB,
  nodes,
}: ClusterSession['config']): Record<'nodes' | 'volumeGiB', number> {
  return { volumeGiB: dataVolumeGiB ?? defaults.dataVolumeGiB, nodes: nodes ?? defaults.nodes };
}

/**
 * Whether the new cluster will require authentication. If secrets remain from an earlier cluster, they determine this; otherwise the
 * release's `access` setting does.
 */
async function willRequireLogin(session: AccountSession): Promise<boolean> {
  const { nodes: secrets, operators } = secretsOf(session);
  const { service, access } = session.release;
  if (await requireCapability(service, 'backup').requiresLogin({ secrets, operators })) return true;
  return access === 'tokens' && (await secrets.list()).length === 0;
}

/**
 * Returns a creator for the cluster of a ready-made release. A release has no setting for authentication, so it is enabled only if the
 * backup had it.
 */
function buildReleaseCreator(given: ClusterSession, { manifest }: Restorable): Creator {
  const { access: _, ...release } = given.release;
  const session: ClusterSession = {
    ...given,
    ...(!manifest.requiresLogin && { release }),
    isRestoreTarget: true,
  };
  return { session, create: () => create(session).then(() => undefined) };
}

/** Checks the cluster again under the lease, and runs the restore's stages. Returns the service's warnings. */
async function loadBackup(leased: LeasedSession, job: BackupJob): Promise<readonly string[]> {
  const { session } = leased;
  const { serviceVersion, images } = await checkCluster(session, job);
  await refuseOtherPlacement(session, job);
  const stack = await readRunningStack(session);
  const reset = await needsReset(session, stack, job.manifest);
  const { data } = job.manifest;
  const backupGiB = data.kind === 'volume' ? data.sizeGiB : Math.ceil(data.bytes / 2 ** 30);
  const sizeGiB = job.time === undefined ? backupGiB : chooseSize(session.config).volumeGiB;
  return runRestore(leased, {
    restore: job.restore,
    stack,
    serviceVersion,
    sizeGiB,
    unreachable: [],
    ...(images && { images }),
    findJob: () => Promise.resolve({ ...job, ...(reset && { reset }) }),
  });
}
