import {
  type BackupManifest,
  findInstanceType,
  initializationMiBps,
  listVolumeSnapshots,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { type BackupSupport, requireCapability } from '@moult/service';
import { clusterId, type AccountSession } from '../provisioned/session/cluster-session.js';
import { defaults } from '../provisioned/session/resolve-settings.js';
import { chooseLoader } from './restore-data.js';

/** The baseline throughput of gp3 (MiB/s), for reads and writes together: https://docs.aws.amazon.com/ebs/latest/userguide/general-purpose.html */
const volumeMiBps = 125;

/** The assumed speed of this machine's uploads to the nodes (MiB/s). */
const uplinkMiBps = 5;

/** How often a member reads or writes its own snapshot: to verify it, to copy it (twice), and to start. */
const snapshotPasses = 4;

/** Generous allowances (s) for stopping and starting one node, for an election and the logins, and for creating a cluster. */
const fixedSeconds = { perNode: 20, election: 60, creation: 300 } as const;

/** The facts that determine how long a restore takes. */
interface RestoreSize {
  readonly kind: BackupManifest['data']['kind'];
  readonly loader: BackupSupport['loader'];
  readonly sizeMiB: number;
  readonly nodes: number;
  readonly isNew: boolean;
  /** The sustained EBS bandwidth of an instance, which its volumes share. Omit if it is unknown. */
  readonly instanceMiBps?: number | undefined;
}

/** Reads the EBS bandwidth of the cluster's instance type (MiB/s). Undefined if that fails, because an estimate must not block a restore. */
export async function readInstanceBandwidth(
  { clients, config }: AccountSession,
  stack: ClusterDescription | null,
): Promise<number | undefined> {
  const name = stack?.choices?.instanceType ?? config.instanceType ?? defaults.instanceType;
  return (await findInstanceType(clients.ec2Reads, name).catch(() => null))?.ebsMiBps;
}

/** Describes the throughput that an estimate assumes. Pure. */
export function describeThroughput(instanceMiBps: number | undefined): string {
  const volume = `${String(volumeMiBps)} MiB/s for each volume`;
  return instanceMiBps === undefined
    ? `${volume} (the instance's EBS bandwidth is unknown)`
    : `${volume} within the instance's sustained ${instanceMiBps.toFixed(0)} MiB/s`;
}

/** Prints how long the cluster will not accept writes. `stack` is null if the restore creates the cluster. */
export async function sayDowntime(
  session: AccountSession,
  manifest: BackupManifest,
  stack: ClusterDescription | null,
): Promise<void> {
  const lines = describeDowntime({
    kind: manifest.data.kind,
    loader: chooseLoader(requireCapability(session.release.service, 'backup'), manifest),
    sizeMiB: (await readBytes(session, manifest)) / 2 ** 20,
    nodes: stack?.nodes.length ?? session.config.nodes ?? defaults.nodes,
    isNew: stack === null,
    instanceMiBps: await readInstanceBandwidth(session, stack),
  });
  for (const line of lines) session.say(line);
}

/** Prints an upper limit for a point in time, whose data is recovered before the members stop, and has a size that only the archive knows. */
export async function sayArchiveDowntime(session: AccountSession): Promise<void> {
  const { config, release, say } = session;
  const instanceMiBps = await readInstanceBandwidth(session, null);
  const { dataVolumeGiB = defaults.dataVolumeGiB, nodes = defaults.nodes } = config;
  const { loader } = requireCapability(release.service, 'backup');
  const { restart } = estimateSeconds({
    kind: 'volume',
    loader,
    sizeMiB: dataVolumeGiB * 1024,
    nodes,
    isNew: false,
    instanceMiBps,
  });
  say(
    `Estimated downtime: up to ${formatDuration(restart)}, after the recovery, during which the members run.`,
  );
  say(`This assumes full volumes, and ${describeThroughput(instanceMiBps)}.`);
}

/** For an EBS snapshot this is an upper limit, because it includes the blocks of deleted files. */
async function readBytes(session: AccountSession, { data, environment }: BackupManifest): Promise<number> {
  if (data.kind === 'snapshot') return data.bytes;
  const all = await listVolumeSnapshots(session.clients.ec2Reads, { ...clusterId(session), environment });
  return all.find(({ id }) => id === data.snapshot)?.fullBytes ?? data.sizeGiB * 2 ** 30;
}

/** Describes the time from the first stop until writes are accepted again, and its assumptions. Pure. */
export function describeDowntime(size: RestoreSize): readonly string[] {
  const { kind, loader, sizeMiB, isNew } = size;
  const { initialize, transfer, restart } = estimateSeconds(size);
  const amount = sizeMiB < 1024 ? `${String(Math.ceil(sizeMiB))} MiB` : `${(sizeMiB / 1024).toFixed(1)} GiB`;
  const uplink = kind === 'snapshot' ? `, and ${String(uplinkMiBps)} MiB/s from this machine` : '';
  const basis = `This assumes ${amount}, and ${describeThroughput(size.instanceMiBps)}${uplink}.`;
  const lead = 'Estimated downtime:';
  if (isNew) {
    const whole = fixedSeconds.creation + initialize + transfer + restart;
    return [`${lead} ${formatDuration(whole)}, including the cluster's creation.`, basis];
  }
  const [staged, unstaged] = [formatDuration(restart), formatDuration(transfer + restart)];
  const canStage = loader.kind === 'offline' && (kind === 'snapshot' || loader.selectData !== undefined);
  if (!canStage || staged === unstaged) return [`${lead} ${unstaged}.`, basis];
  return [
    `${lead} ${staged}, after ${formatDuration(initialize + transfer)} of preparation while the members run.`,
    `If a data volume has no room for the backup beside its data, the downtime is ${unstaged}.`,
    basis,
  ];
}

/** The time to load the temporary volumes, to bring the backup to the data volumes, and for everything that needs stopped members. */
export function estimateSeconds({
  kind,
  loader,
  sizeMiB,
  nodes,
  instanceMiBps = Infinity,
}: RestoreSize): Record<'initialize' | 'restart' | 'transfer', number> {
  const pass = sizeMiB / Math.min(volumeMiBps, instanceMiBps);
  // A copy between two volumes passes through the instance twice.
  const copy = sizeMiB / Math.min(volumeMiBps, instanceMiBps / 2);
  const fixed = fixedSeconds.election + nodes * fixedSeconds.perNode;
  const isFromLeader = loader.kind === 'online' || loader.clonesLeader === true;
  // The other members copy at the same time, so they share the throughput of the leader's volume.
  const restart = fixed + (isFromLeader ? (nodes - 1) * pass : 0);
  if (kind === 'volume') return { initialize: sizeMiB / initializationMiBps, transfer: copy, restart };
  const uploads = loader.kind === 'online' ? 1 : nodes;
  return {
    initialize: 0,
    transfer: (uploads * sizeMiB) / uplinkMiBps,
    restart: restart + snapshotPasses * pass,
  };
}

/** Formats seconds as minutes or hours. Pure. */
export function formatDuration(seconds: number): string {
  const minutes = Math.max(1, Math.round(seconds / 60));
  return minutes < 120 ? `${String(minutes)} min` : `${(minutes / 60).toFixed(1)} h`;
}
