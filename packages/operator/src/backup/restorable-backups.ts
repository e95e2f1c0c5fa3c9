import { type BackupManifest, findImage } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { requireCapability } from '@moult/service';
import type { ResolvedCluster } from '../definition/resolved.js';
import {
  readCurrentStackState,
  secretsOf,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import { defaults } from '../provisioned/session/resolve-settings.js';
import { findIncompatibility, type RestoreTarget } from './compatibility.js';
import { backupsOf, type Restorable } from './stored-backups.js';

/** A backup that `restore` would refuse. */
interface UnrestorableBackup {
  readonly id: string;
  readonly because: string;
}

/** Which backups count for a cluster. */
interface BackupAssessment {
  /** The newest backup that the cluster can load. */
  readonly restorable?: BackupManifest | undefined;
  /** The newest backup, if the cluster cannot load it. */
  readonly unrestorable?: UnrestorableBackup;
}

/** The properties of a cluster that a planned change sets. */
type PlannedTarget = Pick<RestoreTarget, 'nodes' | 'serviceVersion' | 'volumeGiB'>;

/** Reads the properties of a cluster that decide which backups it can load. */
export async function readRestoreTarget(
  session: AccountSession,
  stack: ClusterDescription,
  serviceVersion: string,
): Promise<RestoreTarget> {
  const { nodes: secrets, operators } = secretsOf(session);
  const support = requireCapability(session.release.service, 'backup');
  return {
    serviceVersion,
    volumeGiB: stack.choices?.dataVolumeGiB ?? defaults.dataVolumeGiB,
    nodes: stack.nodes.length,
    requiresLogin: await support.requiresLogin({ secrets, operators }),
  };
}

/** Compares the backups with the cluster as it is, or as a planned change leaves it. */
export async function assessBackups(
  session: AccountSession,
  planned?: PlannedTarget,
): Promise<BackupAssessment> {
  const store = backupsOf(session);
  const [newest] = (await store.list('newest')).complete;
  const target = newest === undefined ? null : await readTarget(session, planned);
  if (newest === undefined || target === null) return { restorable: newest };
  const check = (manifest: BackupManifest): string | null =>
    findIncompatibility(session.release, { manifest }, target);
  const because = check(newest);
  if (because === null) return { restorable: newest };
  const restorable = (await store.list()).complete.findLast((one) => check(one) === null);
  return { restorable, unrestorable: { id: newest.id, because } };
}

/**
 * The newest backup that the cluster can load, if it is less than `limitMs` old. Safety rule: a backup with a time in the future does not
 * count, and neither do backups that cannot be read, because either would suspend a schedule. Never rejects.
 */
export async function findRecentBackup(
  session: AccountSession,
  limitMs: number,
): Promise<BackupManifest | undefined> {
  const { restorable } = await tryToAssess(session);
  if (restorable === undefined) return undefined;
  const ageMs = session.now().getTime() - Date.parse(restorable.at);
  return ageMs >= 0 && ageMs < limitMs ? restorable : undefined;
}

/** The warning about a newest backup that cannot be restored. Pure. */
export function describeUnrestorable({ hints }: AccountSession, { id, because }: UnrestorableBackup): string {
  return `warning: the newest backup, ${id}, cannot be restored to this cluster. ${because} To take a new one: ${hints.other('backup').text}`;
}

/** Warns if the newest backup cannot be restored, also in the command's result. Never rejects. */
export async function warnOfUnrestorableBackup(session: AccountSession): Promise<void> {
  const { unrestorable } = await tryToAssess(session);
  if (unrestorable === undefined) return;
  session.say(describeUnrestorable(session, unrestorable));
  session.frontend.onResult({ unrestorableBackup: unrestorable });
}

/** Warns if the newest backup cannot be restored once this definition is applied. Never rejects. */
export async function warnOfOutdatedBackup(
  session: AccountSession,
  { service, nodes, volume }: ResolvedCluster,
): Promise<void> {
  const planned = { serviceVersion: service.version, nodes, volumeGiB: volume.sizeGiB };
  const { unrestorable } = await tryToAssess(session, planned);
  if (unrestorable === undefined) return;
  session.say(
    `warning: with this definition, the newest backup, ${unrestorable.id}, cannot be restored. ${unrestorable.because} Once it is applied, take a new one: ${session.hints.other('backup').text}`,
  );
}

/** The IDs of the backups and copies that the cluster cannot load. Empty if that cannot be checked. */
export async function listUnrestorable(
  session: AccountSession,
  all: readonly Omit<Restorable, 'read'>[],
): Promise<readonly string[]> {
  const target = await readTarget(session).catch((error: unknown) => sayUnchecked(session, error));
  if (target === null) return [];
  const unrestorable = all.filter((one) => findIncompatibility(session.release, one, target) !== null);
  return unrestorable.map(({ manifest }) => manifest.id);
}

/** A warning must not make a command fail. */
async function tryToAssess(session: AccountSession, planned?: PlannedTarget): Promise<BackupAssessment> {
  if (session.release.service.backup === undefined) return {};
  return (
    (await assessBackups(session, planned).catch((error: unknown) => sayUnchecked(session, error))) ?? {}
  );
}

/** Warns that the backups could not be compared with the cluster. */
export function sayUnchecked({ say }: AccountSession, error: unknown): null {
  say(`warning: cannot check whether the backups can be restored: ${errorMessage(error)}`);
  return null;
}

/** Null if there is no cluster, or its version is unknown. */
async function readTarget(session: AccountSession, planned?: PlannedTarget): Promise<RestoreTarget | null> {
  const stack = (await readCurrentStackState(session))?.description ?? null;
  if (stack === null) return null;
  const version = planned?.serviceVersion ?? (await readImageVersion(session, stack));
  return version === null ? null : { ...(await readRestoreTarget(session, stack, version)), ...planned };
}

async function readImageVersion(session: AccountSession, stack: ClusterDescription): Promise<string | null> {
  const { clients, recorded = [session.release] } = session;
  // After an aborted upgrade, the stack has another release than the session.
  const release = recorded.find(({ name }) => name === stack.release) ?? session.release;
  const found = await findImage(clients.ec2Reads, release.image, stack.imageId);
  if (found.kind === 'none') return sayUnchecked(session, found.because);
  return found.versions[release.service.name] ?? null;
}
