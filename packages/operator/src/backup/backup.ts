import { type BackupManifest, clusterInstances, keepImageUntil, tagKeys, tagOf } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed, type ExitCode, requireCapability } from '@moult/service';
import { reportDeclined } from '../program/outcome.js';
import type { ObservedCluster } from '../provisioned/engine/open-cluster.js';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import { admitSession, assignCommand } from '../provisioned/session/admit-session.js';
import {
  clusterId,
  clusterLabel,
  type ClusterSession,
  secretsOf,
} from '../provisioned/session/cluster-session.js';
import { type LeasedSession, withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { columnLines } from '../render/column-lines.js';
import { takeSnapshot } from './backup-content.js';
import { chooseBackupSource, openSsh, readOriginalSettings, readRunningStack } from './cluster-state.js';
import { runningMembers } from './members.js';
import { backupsOf, deleteBackups, findBackup } from './stored-backups.js';
import { readBackupPosition } from './survivor-choice.js';
import { timeId, upgradeCopies } from './upgrade-copies.js';
import { backUpVolumes } from './volume-backup.js';

/** A parsed request of `backup`. */
export type BackupCommand =
  | { readonly does: 'take'; readonly keepDays?: number | undefined }
  | { readonly does: 'list' }
  | { readonly does: 'delete'; readonly id: string };

/** The confirmation prompt and the output of `backup`. */
export interface BackupDialog {
  readonly confirm: (question: string) => Promise<boolean>;
  /** Receives the JSON result. */
  readonly answer: (data: unknown) => void;
}

const dayMs = 86_400_000;
const defaultKeepDays = 30;

/** Takes a backup, lists the backups, or deletes one. */
export async function manageBackups(
  given: ClusterSession,
  request: BackupCommand,
  dialog: BackupDialog,
): Promise<ExitCode> {
  requireCapability(given.release.service, 'backup');
  if (request.does === 'list') return list(given, dialog.answer);
  if (request.does === 'delete') return remove(await admitSession(given, 'backup'), request.id, dialog);
  const { keepDays = defaultKeepDays } = request;
  if (!Number.isInteger(keepDays) || keepDays < 1 || keepDays > 9_999)
    throw CommandFailed.of('invalid-input', 1, '--keep-days must be a whole number from 1 to 9999.');
  const session = await admitSession(given, 'backup');
  await openSsh(session);
  const manifest = await withClusterLease(session, async (leased) =>
    storeBackup(leased, await readRunningStack(leased.session), keepDays),
  );
  session.say(`done: ${storedLine(manifest)}`);
  dialog.answer(manifest);
  return 0;
}

/** Takes the backup of `apply --backup`. The caller has opened SSH. */
export async function backUpBeforeChange(session: ClusterSession, stack: ClusterDescription): Promise<void> {
  const manifest = await withClusterLease(assignCommand(session, 'backup'), (leased) =>
    storeBackup(leased, stack, defaultKeepDays),
  );
  session.say(storedLine(manifest));
}

/** Takes and verifies a backup, then deletes expired ones. */
function storeBackup(
  leased: LeasedSession,
  stack: ClusterDescription,
  keepDays: number,
): Promise<BackupManifest> {
  return leased.session.interrupts.until('when the backup is stored', async () => {
    const taken = await take(leased, stack, keepDays);
    await deleteExpired(leased.session);
    return taken;
  });
}

function storedLine({ id, expires }: BackupManifest): string {
  return `backup ${id} is stored and verified, and is kept until ${expires}`;
}

async function take(leased: LeasedSession, stack: ClusterDescription, days: number): Promise<BackupManifest> {
  const { session } = leased;
  const { service } = session.release;
  const support = requireCapability(service, 'backup');
  await using opened = await openObservedCluster(session, stack);
  const now = session.now();
  const { node, version } = await chooseBackupSource(session, opened.eyes, stack);
  // Records the leader's own image and release, because before an upgrade, and after an aborted one, the Terraform stack names others.
  const leader = (await runningMembers(opened.eyes, stack)).find(({ name }) => name === node);
  const imageId = leader?.image ?? stack.imageId;
  const instances = await clusterInstances(session.clients.ec2Reads, clusterId(session));
  const release = tagOf(instances.find((one) => one.id === leader?.instance)?.tags, tagKeys.release);
  const id = timeId(now);
  const { nodes: secrets, operators } = secretsOf(session);
  const position = await readBackupPosition(leased, stack, leader, version);
  const originalSettings = await readOriginalSettings(session);
  await using snapshot = await takeSnapshot(session, opened.reach, node);
  const manifest: BackupManifest = {
    version: 1,
    id,
    environment: stack.environment,
    service: service.name,
    serviceVersion: version,
    release: release ?? stack.release,
    imageId,
    requiresLogin: await support.requiresLogin({ secrets, operators }),
    at: now.toISOString(),
    ...position,
    ...(originalSettings === null ? {} : { originalSettings }),
    expires: new Date(now.getTime() + days * dayMs).toISOString(),
    ...(support.method === 'volume'
      ? await backUpVolumes(leased, stack, support, { id, node })
      : { data: { kind: 'snapshot', bytes: snapshot.size } }),
  };
  await backupsOf(session).upload(manifest, snapshot, await support.secrets({ secrets, operators }));
  await warnOfAlarms(session, opened);
  // Protects the backup's image from `image prune`. A failure is only a warning, because any image of the same minor version can restore
  // the backup.
  await keepImageUntil(session.clients.ec2Reads, imageId, manifest.expires).catch((error: unknown) => {
    session.say(`warning: ${imageId} is not protected from image prune: ${errorMessage(error)}`);
  });
  return manifest;
}

async function warnOfAlarms({ say }: ClusterSession, { eyes, reach }: ObservedCluster): Promise<void> {
  const alarms = (await eyes.driver.look(reach.nodes)).unsafe.filter(({ setting }) => setting === 'alarm');
  for (const [name, because] of new Map(alarms.map((one) => [one.value, one.because])))
    say(
      `warning: the backup was taken during the alarm ${name}, and a restore brings its cause back: ${because}`,
    );
}

/** Deletes expired and incomplete backups. It runs only after a new backup is stored, so that the last one is never deleted. */
async function deleteExpired(session: ClusterSession): Promise<void> {
  const { complete, incomplete } = await backupsOf(session).list();
  const expired = complete.filter(({ expires }) => Date.parse(expires) < session.now().getTime());
  const ids = [...incomplete, ...expired.map((one) => one.id)];
  await deleteBackups(session, ids);
  for (const id of ids)
    session.say(`deleted the ${incomplete.includes(id) ? 'incomplete' : 'expired'} backup ${id}`);
}

async function list(session: ClusterSession, answer: BackupDialog['answer']): Promise<ExitCode> {
  const { complete } = await backupsOf(session).list();
  const copies = (await upgradeCopies(session, session.config.environment)).map(({ manifest }) => manifest);
  answer([...complete, ...copies.map((one) => ({ ...one, copy: true }))]);
  if (complete.length === 0) session.say(`${clusterLabel(session.config)} has no backup`);
  for (const line of [...table('backup (UTC)', complete), ...table('copy of a run (UTC)', copies)])
    session.say(line);
  return 0;
}

function table(title: string, backups: readonly BackupManifest[]): readonly string[] {
  const rows = backups.map(({ id, serviceVersion, imageId, data, volumes, expires }) => [
    id,
    serviceVersion,
    imageId,
    data.kind === 'snapshot'
      ? `${(data.bytes / 1024 ** 2).toFixed(1)} MiB`
      : `${volumes === undefined ? data.snapshot : `${String(Object.keys(volumes).length)} snapshots`} (${String(data.sizeGiB)} GiB)`,
    expires.slice(0, 10),
  ]);
  return rows.length === 0 ? [] : columnLines([[title, 'version', 'image', 'data', 'expires'], ...rows]);
}

async function remove(session: ClusterSession, id: string, { confirm }: BackupDialog): Promise<ExitCode> {
  const found = await findBackup(session, { environment: session.config.environment, id });
  if (!(await confirm(`Delete the backup ${found.id} of ${clusterLabel(session.config)}?`)))
    return reportDeclined(session);
  await withClusterLease(session, (leased) => deleteBackups(leased.session, [found.id]));
  session.say(`deleted the backup ${found.id}`);
  return 0;
}
