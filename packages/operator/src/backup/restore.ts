import { randomUUID } from 'node:crypto';
import { type BackupManifest, type RestoreEntry, type RestoreStage, S3RestoreJournal } from '@moult/aws';
import { CommandFailed, type ExitCode, requireCapability, sayReasons } from '@moult/service';
import { create } from '../provisioned/commands/create.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import { chooseImage } from '../provisioned/session/choose-image.js';
import {
  clusterLabel,
  type ClusterSession,
  recordsLocation,
  secretsOf,
} from '../provisioned/session/cluster-session.js';
import { restoreUnfinished, unfinishedRestore } from '../provisioned/session/unfinished-restore.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { settledStack } from './cluster-state.js';
import { refuseIncompatible } from './compatibility.js';
import { openRestore, type RestoreJob } from './restore-stages.js';
import { backupsOf, findBackup } from './stored-backups.js';

/** The operand and options of `restore`. */
export interface RestoreRequest {
  /** Default: the backup of an unfinished restore, or else the newest. */
  readonly id: string | undefined;
  /** The environment that has the backup. Default: the session's. */
  readonly from: string | undefined;
  readonly confirm: (question: string) => Promise<boolean>;
}

/** The stages that work on members, in order. */
const stages = ['stop', 'load', 'start', 'finish'] as const;

/** Replaces all data of a cluster by a backup, and creates the cluster first if there is none. It resumes an unfinished restore. */
export async function restore(session: ClusterSession, request: RestoreRequest): Promise<ExitCode> {
  requireCapability(session.release.service, 'backup');
  const unfinished = await unfinishedRestore(session);
  const manifest = await chooseBackup(session, request, unfinished);
  const needsCreation = await checkTarget(session, manifest, unfinished);
  // Safety rule: the backup is decrypted and verified before anything is changed.
  const content = await backupsOf(session, manifest.environment).read(manifest);
  const label = clusterLabel(session.config);
  session.say(
    `backup ${manifest.id} of ${manifest.environment}: ${manifest.service} ${manifest.serviceVersion}`,
  );
  session.say(`All data of ${label} is replaced. Writes after ${manifest.at} are lost.`);
  if (!(await request.confirm(`${needsCreation ? 'Create' : 'Stop'} ${label} and restore it?`))) {
    session.say('nothing was changed');
    sayReasons(session, 'declined');
    return 1;
  }
  const backup = { environment: manifest.environment, id: manifest.id };
  const job = { ...content, manifest, backup, restore: unfinished?.restore ?? `restore-${randomUUID()}` };
  if (needsCreation) {
    await withClusterLease(session, (leased) => record(leased.session, job, 'create'));
    const code = await create(session);
    if (code !== 0) return code;
  }
  await session.interrupts.until('before the next step of the restore', () =>
    withClusterLease(session, (leased) => runStages(leased, job)),
  );
  session.say(`done: ${label} has the data of backup ${manifest.id}, and every member is healthy`);
  await sayApplications(session);
  return 0;
}

/** Ends an unfinished restore where it is, so that other commands can repair the cluster. */
export async function abandonRestore(session: ClusterSession): Promise<ExitCode> {
  await withClusterLease(session, async (leased) => {
    const entry = await unfinishedRestore(leased.session);
    if (entry === null) throw CommandFailed.of('no-run', 1, 'No restore is unfinished.');
    await record(leased.session, entry, 'abandoned');
  });
  session.say('The restore is abandoned. Members may be stopped or hold different data until the next one.');
  return 0;
}

async function chooseBackup(
  session: ClusterSession,
  { id, from }: RestoreRequest,
  unfinished: RestoreEntry | null,
): Promise<BackupManifest> {
  if (unfinished === null)
    return findBackup(session, { environment: from ?? session.config.environment, id });
  const begun = unfinished.backup;
  if ((id ?? begun.id) !== begun.id || (from ?? begun.environment) !== begun.environment)
    throw restoreUnfinished(session, unfinished);
  return findBackup(session, begun);
}

/** Refuses a backup that the cluster's image cannot load. Returns whether the cluster has to be created first. */
async function checkTarget(
  session: ClusterSession,
  manifest: BackupManifest,
  unfinished: RestoreEntry | null,
): Promise<boolean> {
  const { clients, release, config, typed } = session;
  const { situation } = await readProvisioned(session);
  const isBare = ['nothing-yet', 'stack-unfinished', 'no-machines'].includes(situation.kind);
  if (!isBare && unfinished?.stage !== 'create') {
    await checkCluster(session, manifest);
    return false;
  }
  if (release.stack !== undefined) {
    const because = `No cluster runs in ${clusterLabel(config)}. Create it, then restore it.`;
    throw CommandFailed.of('no-cluster', 4, because, typed.other('apply'));
  }
  const { serviceVersion } = await chooseImage(clients.ec2Reads, release, config.imageId ?? null, typed);
  refuseIncompatible(session, manifest, { serviceVersion });
  return true;
}

async function checkCluster(session: ClusterSession, manifest: BackupManifest): Promise<void> {
  const { clients, release, typed } = session;
  const stack = await settledStack(session);
  const { situation } = await readProvisioned(session);
  const releases = situation.kind === 'created' ? situation.releases : [];
  const other = [stack.release, ...releases].find((one) => one !== release.name);
  if (other !== undefined) {
    const because = `The cluster runs ${other}. Restore it with that release, or finish its upgrade first.`;
    throw CommandFailed.of('other-release', 4, because, typed.other('status'));
  }
  const { nodes: secrets, operators } = secretsOf(session);
  refuseIncompatible(session, manifest, {
    serviceVersion: (await chooseImage(clients.ec2Reads, release, stack.imageId, typed)).serviceVersion,
    requiresLogin: await requireCapability(release.service, 'backup').requiresLogin({ secrets, operators }),
  });
}

/** Each stage is recorded before it begins, and is repeated as a whole after a kill. */
async function runStages(
  leased: LeasedSession,
  job: RestoreJob & Pick<RestoreEntry, 'backup'>,
): Promise<void> {
  const { session } = leased;
  // Read again under the lease, because another command may have run since the prompt.
  const entry = await unfinishedRestore(session);
  if (entry !== null && entry.restore !== job.restore) throw restoreUnfinished(session, entry);
  const resumeAt = stages.findIndex((stage) => stage === entry?.stage);
  await checkCluster(session, job.manifest);
  await using members = await openRestore(leased, await settledStack(session), job);
  if (resumeAt < 0) await members.check();
  for (const stage of stages.slice(Math.max(resumeAt, 0))) {
    await record(session, job, stage);
    await members[stage]();
  }
  await record(session, job, 'done');
}

function record(
  session: ClusterSession,
  { restore: id, backup }: Pick<RestoreEntry, 'backup' | 'restore'>,
  stage: RestoreStage,
): Promise<void> {
  const entry = { restore: id, backup, stage, by: session.holder, at: session.now().toISOString() };
  return new S3RestoreJournal(session.clients.s3, recordsLocation(session)).append(entry);
}

async function sayApplications(session: ClusterSession): Promise<void> {
  const grants = (await session.release.service.access?.list(secretsOf(session).operators)) ?? [];
  if (grants.length === 0) return;
  const { say, typed } = session;
  say(`applications: ${grants.map(({ name }) => name).join(', ')}`);
  say(`A new cluster has new CAs. Issue new files to an application: ${typed.other('access', 'issue NAME')}`);
  say(`Access that was revoked after the backup is back. Revoke it: ${typed.other('access', 'end NAME')}`);
}
