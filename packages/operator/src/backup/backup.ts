import { type BackupManifest, keepImageUntil } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed, type ExitCode, requireCapability, sayReasons } from '@moult/service';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { clusterLabel, type ClusterSession, secretsOf } from '../provisioned/session/cluster-session.js';
import { refuseDuringRestore } from '../provisioned/session/unfinished-restore.js';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { columnLines } from '../render/column-lines.js';
import { observeMembers, settledStack } from './cluster-state.js';
import { backupsOf, findBackup } from './stored-backups.js';

/** The operands and options of `backup`. */
export interface BackupRequest {
  /** None, `list`, or `delete ID`. */
  readonly operands: readonly string[];
  readonly keepDays: string | undefined;
  readonly confirm: (question: string) => Promise<boolean>;
  /** Receives the JSON result. */
  readonly answer: (data: unknown) => void;
}

const dayMs = 86_400_000;

/** Takes a backup, lists the backups, or deletes one. */
export async function backup(session: ClusterSession, request: BackupRequest): Promise<ExitCode> {
  requireCapability(session.release.service, 'backup');
  const { operands, keepDays = '30', answer } = request;
  const [verb, id] = operands;
  if (verb === 'list' && operands.length === 1) return list(session, answer);
  if (verb === 'delete' && operands.length === 2) return remove(session, id, request);
  if (verb !== undefined)
    throw CommandFailed.of('invalid-input', 1, 'backup takes no operand, or list, or delete ID.');
  if (!/^[1-9]\d{0,3}$/.test(keepDays))
    throw CommandFailed.of('invalid-input', 1, '--keep-days must be a whole number from 1 to 9999.');
  const manifest = await session.interrupts.until('when the backup is stored', () =>
    withClusterLease(session, async (leased) => {
      await refuseDuringRestore(leased.session, 'take a backup');
      const taken = await take(leased.session, await settledStack(leased.session), Number(keepDays));
      await deleteExpired(leased.session);
      return taken;
    }),
  );
  session.say(`done: backup ${manifest.id} is stored and verified, and is kept until ${manifest.expires}`);
  answer(manifest);
  return 0;
}

async function take(
  session: ClusterSession,
  stack: ClusterDescription,
  days: number,
): Promise<BackupManifest> {
  const { service } = session.release;
  const support = requireCapability(service, 'backup');
  await using opened = await openObservedCluster(session, stack);
  const now = session.now();
  // Safety rule: a member without a leader may lack acknowledged writes, and so may a follower.
  const leader = (await observeMembers(opened.eyes, stack)).find((one) => one.leader === one.node);
  if (leader === undefined) {
    const because = 'No member is the leader, so a backup could lack acknowledged writes.';
    throw CommandFailed.of('member-unhealthy', 4, because, session.typed.other('status'));
  }
  const { nodes: secrets, operators } = secretsOf(session);
  const snapshot = await support.save(opened.reach, leader.node);
  const manifest: BackupManifest = {
    version: 1,
    id: now.toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-'),
    environment: stack.environment,
    service: service.name,
    serviceVersion: leader.version,
    release: stack.release,
    imageId: stack.imageId,
    requiresLogin: await support.requiresLogin({ secrets, operators }),
    at: now.toISOString(),
    expires: new Date(now.getTime() + days * dayMs).toISOString(),
    data: { kind: 'snapshot', bytes: snapshot.byteLength },
  };
  await backupsOf(session).write(manifest, {
    snapshot,
    saved: await support.secrets({ secrets, operators }),
  });
  // The backup is usable without it, with any image of the same minor version.
  await keepImageUntil(session.clients.ec2Reads, stack.imageId, manifest.expires).catch((error: unknown) => {
    session.say(`warning: ${stack.imageId} is not protected from image prune: ${errorMessage(error)}`);
  });
  return manifest;
}

/** Runs only after a new backup is stored, so that expiry never deletes the last one. */
async function deleteExpired(session: ClusterSession): Promise<void> {
  const store = backupsOf(session);
  const { complete, incomplete } = await store.list();
  const expired = complete.filter(({ expires }) => Date.parse(expires) < session.now().getTime());
  for (const id of [...incomplete, ...expired.map((one) => one.id)]) {
    await store.delete(id);
    session.say(`deleted the ${incomplete.includes(id) ? 'incomplete' : 'expired'} backup ${id}`);
  }
}

async function list(session: ClusterSession, answer: BackupRequest['answer']): Promise<ExitCode> {
  const { complete } = await backupsOf(session).list();
  answer(complete);
  const rows = complete.map(({ id, serviceVersion, imageId, data, expires }) => [
    id,
    serviceVersion,
    imageId,
    `${(data.bytes / 1024 ** 2).toFixed(1)} MiB`,
    expires.slice(0, 10),
  ]);
  if (rows.length === 0) session.say(`${clusterLabel(session.config)} has no backup`);
  else
    for (const line of columnLines([['backup (UTC)', 'version', 'image', 'size', 'expires'], ...rows]))
      session.say(line);
  return 0;
}

async function remove(
  session: ClusterSession,
  id: string | undefined,
  { confirm }: BackupRequest,
): Promise<ExitCode> {
  const found = await findBackup(session, { environment: session.config.environment, id });
  if (!(await confirm(`Delete the backup ${found.id} of ${clusterLabel(session.config)}?`))) {
    sayReasons(session, 'declined');
    return 1;
  }
  await withClusterLease(session, async (leased) => {
    await refuseDuringRestore(leased.session, 'delete a backup');
    await backupsOf(leased.session).delete(found.id);
  });
  session.say(`deleted the backup ${found.id}`);
  return 0;
}
