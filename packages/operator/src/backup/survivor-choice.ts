import {
  readAcceptedPlans,
  type BackupManifest,
  runAsRoot,
  S3RestoreJournal,
  type SurvivorSource,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage, type ObservedGuest } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type LogPosition, requireCapability } from '@moult/service';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import {
  type ClusterSession,
  recordsLocation,
  type AccountSession,
} from '../provisioned/session/cluster-session.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import type { Member } from './members.js';
import { RestoreNodes } from './restore-nodes.js';
import { stopAndSnapshot } from './restore-stages.js';
import { backupsOf } from './stored-backups.js';
import { waitForSnapshot } from './volume-backup.js';

/** The deadline (ms) for a member to replay its log. That depends on the last checkpoint, not on the size of the data. */
const replayMs = 900_000;

/** A survivor's log position, or the reason why it could not be read. */
type Reading = { readonly member: Member } & (
  | { readonly position: LogPosition }
  | { readonly because: string }
);

/**
 * Stops every member, and takes a snapshot of the most advanced survivor. `isNamed` says that the operator has chosen the only candidate.
 * @throws {CommandFailed} (3) if the operator has to choose the source.
 */
export async function snapshotBestSurvivor(
  nodes: RestoreNodes,
  candidates: readonly string[],
  isNamed: boolean,
): Promise<SurvivorSource> {
  const { leased } = nodes;
  const complete = completeOrHalt.bind(null, nodes);
  const snapshots = await stopAndSnapshot(nodes);
  leased.session.say('waiting for the snapshots to complete');
  // Safety rule: no volume is changed, not even by starting its member, before all snapshots are complete.
  for (const snapshot of snapshots) await complete(snapshot);
  const readings: Reading[] = [];
  for (const member of nodes.members.filter(({ name }) => candidates.includes(name)))
    readings.push(...(await readSurvivor(nodes, member)));
  const backups = await listComparableBackups(leased.session);
  // A named survivor need not start, because a loader may need less of its data than the service does.
  const best =
    (isNamed ? readings[0]?.member : undefined) ?? chooseSurvivor(leased.session, readings, backups);
  leased.session.say(`the source is ${best.name}`);
  // The first snapshot does not serve as the source, because a member that had crashed has replayed its log only now.
  const { id: snapshot, sizeGiB, at } = await complete(await nodes.takeSnapshot(best));
  return { node: best.name, snapshot, sizeGiB, at: at.toISOString() };
}

/** Waits until a snapshot is complete, and halts the recovery if it fails. */
export function completeOrHalt(nodes: RestoreNodes, snapshot: string): ReturnType<typeof waitForSnapshot> {
  return waitForSnapshot(nodes.leased, snapshot).catch((error: unknown) =>
    Promise.reject(nodes.createHalt(errorMessage(error))),
  );
}

/**
 * Starts a survivor and reads its position. Returns nothing if its data directory is empty. Safety rule: only one runs at a time, so that
 * survivors can never form a quorum.
 */
async function readSurvivor(nodes: RestoreNodes, member: Member): Promise<readonly Reading[]> {
  const { say } = nodes.leased.session;
  const observe = async (): Promise<Extract<ObservedGuest['answer'], { kind: 'answered' }> | undefined> =>
    (await nodes.cluster.ports.eyes.guests([member.instance]))
      .map(({ answer }) => answer)
      .find((answer) => answer.kind === 'answered');
  const read = (): Promise<LogPosition> =>
    readPosition(nodes, member).catch(async (error: unknown) => {
      const crash = (await observe())?.crash;
      throw crash?.kind === 'failed' ? nodes.createHalt(`its service keeps failing: ${crash.log}`) : error;
    });
  let reading: Reading;
  try {
    await nodes.mount(member);
    const volume = (await observe())?.volume;
    if (volume?.kind === 'mounted' && volume.empty === true) return [];
    await nodes.start(member);
    const position = await nodes.retry(`the log position of ${member.name}`, read, replayMs);
    say(`${member.name} is at log position ${position.join('/')}`);
    reading = { member, position };
  } catch (error) {
    await nodes.requireInstances();
    say(`warning: the log position of ${member.name} is unknown`);
    reading = { member, because: errorMessage(error) };
  }
  await nodes.stop(member);
  return [reading];
}

function readPosition(nodes: RestoreNodes, member: Member): Promise<LogPosition> {
  const support = requireCapability(nodes.target.service, 'backup');
  const run = (script: string): Promise<string> => runAsRoot(nodes.scripts(member), script);
  return (
    support.readPosition?.({ connection: nodes.cluster.reach, node: member.name, run }) ?? Promise.resolve([])
  );
}

/** Reads the leader's log position for a backup's manifest. A failure is only a warning, because a restore does not need it. */
export async function readBackupPosition(
  leased: LeasedSession,
  stack: ClusterDescription,
  leader: Member | undefined,
  serviceVersion: string,
): Promise<Pick<BackupManifest, 'position'>> {
  const { session } = leased;
  if (leader === undefined || session.release.service.backup?.readPosition === undefined) return {};
  const target = await buildConnectionTarget(session, stack);
  await using nodes = new RestoreNodes(leased, target, { restore: 'backup', serviceVersion, sizeGiB: 0 });
  try {
    return { position: await readPosition(nodes, leader) };
  } catch (error) {
    session.say(`warning: the backup does not record its log position: ${errorMessage(error)}`);
    return {};
  }
}

/** Lists the backups of the survivors' own history: those since the cluster was created, last restored, or had its data converted. */
async function listComparableBackups(session: AccountSession): Promise<readonly BackupManifest[]> {
  const [{ s3 }, records] = [session.clients, recordsLocation(session)];
  const { entries } = await new S3RestoreJournal(s3, records).read();
  const plans = await readAcceptedPlans(s3, records);
  const since = Math.max(
    ...plans.filter(({ plan }, index) => index === 0 || plan.conversion !== undefined).map(({ at }) => at),
    ...entries.filter(({ stage }) => stage === 'start').map(({ at }) => Date.parse(at)),
  );
  return (await backupsOf(session).list()).complete.filter(({ at }) => Date.parse(at) > since);
}

function comparePositions(one: LogPosition, other: LogPosition): number {
  return one.map((part, at) => part - (other[at] ?? 0)).find((difference) => difference !== 0) ?? 0;
}

/** Safety rule: the most advanced survivor is chosen only if every survivor was read, and no backup is ahead of it. Pure. */
function chooseSurvivor(
  { hints }: Pick<ClusterSession, 'hints'>,
  readings: readonly Reading[],
  backups: readonly BackupManifest[],
): Member {
  const [best] = readings
    .filter((one) => 'position' in one)
    .toSorted((one, other) => comparePositions(other.position, one.position));
  const unread = readings.flatMap((one) =>
    'because' in one
      ? [`${one.member.name} could not be read, and may be a better source: ${one.because}`]
      : [],
  );
  const ahead = backups.findLast(({ position = [] }) => comparePositions(position, best?.position ?? []) > 0);
  if (best !== undefined && unread.length === 0 && ahead === undefined) return best.member;
  throw CommandFailed.of('restore-unfinished', 3, [
    ...unread,
    ...(ahead === undefined
      ? []
      : [`Backup ${ahead.id} loses fewer writes than any survivor that was read.`]),
    'Decide which source to use. No data has been replaced.',
    ...(unread.length === 0 ? [] : [`  To read the survivors again: ${hints.other('restore').text}`]),
    `  To use a backup: ${hints.other('restore', '--abandon').text}, then ${hints.other('restore', ahead?.id).text}`,
    ...(best === undefined
      ? []
      : [
          `  To use ${best.member.name}: ${hints.other('restore', `--from-survivor ${best.member.name}`).text}`,
        ]),
  ]);
}
