import {
  type BackupManifest,
  poll,
  startSnapshot,
  tagKeys,
  type VolumeSnapshot,
  listVolumeSnapshots,
  withSource,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { type BackupSupport, CommandFailed } from '@moult/service';
import { openForObservation, SshPools } from '../provisioned/engine/open-cluster.js';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { clusterId, type ClusterSession } from '../provisioned/session/cluster-session.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { renameRoles } from '../messages/role-names.js';
import { findBackupLeader } from './cluster-state.js';
import { removeSourceVolumes, listRunningMembers, scriptTarget, sourceVolumesOf, stepMs } from './members.js';

/** Timeout for an EBS snapshot to complete (ms). The first snapshot of a large volume can take many hours. */
const completionMs = 24 * 3_600_000;

/** How long EC2 may omit a snapshot from its lists before it counts as deleted (ms). A new one can be missing for a few minutes. */
const missingMs = 600_000;

type VolumeSupport = Extract<BackupSupport, { readonly method: 'volume' }>;

/** The EBS snapshots of a backup. Their content is fixed, but they may not be complete. */
export interface StartedSnapshots {
  /** The node whose version and image the backup records. */
  readonly node: string;
  /** The snapshot IDs by node. */
  readonly volumes: Readonly<Record<string, string>>;
}

/** Starts an EBS snapshot of the leader's volume, or of every volume of a partitioned service. */
export async function startSnapshots(
  leased: LeasedSession,
  stack: ClusterDescription,
  support: VolumeSupport,
  { id, node }: { readonly id: string; readonly node: string },
): Promise<StartedSnapshots> {
  const { session } = leased;
  await using sshPools = new SshPools(session.sshPools);
  const target = { ...(await buildConnectionTarget(session, stack)), sshPools };
  await using opened = openForObservation(target);
  const isWhole = support.listReplicaSets === undefined;
  const sources = stack.nodes.filter(({ name }) => !isWhole || name === node);
  for (const { name } of sources) await support.flush(opened.reach, name);
  const [site, tags] = [{ ...stack, tags: target.tags }, { [tagKeys.backup]: id }];
  const volumes: Record<string, string> = {};
  for (const { name, volumeId: volume } of sources)
    volumes[name] = await startSnapshot(session.clients.ec2, site, { node: name, volume, tags });
  // Safety rule: the backup fails if the leader has changed, because a former leader may have been rewinding its data when the snapshot was
  // taken.
  if (isWhole && (await findBackupLeader(session, opened.observationPorts, stack)).node !== node) {
    const because = renameRoles('The leader changed during the backup.', session.release.service.roleNames);
    throw CommandFailed.of('member-unhealthy', 4, because, session.hints.again);
  }
  return { node, volumes };
}

/** Waits until a backup's snapshots are complete. It needs no lease. Rejects if one fails or is deleted. */
export async function waitForSnapshots(
  session: ClusterSession,
  { volumes }: StartedSnapshots,
): Promise<void> {
  for (const [origin, snapshot] of Object.entries(volumes)) {
    session.say(`waiting for ${snapshot} of ${origin} to complete`);
    await waitForSnapshot({ session, signals: { leave: session.interrupts.first } }, snapshot);
  }
}

/** Verifies a backup's completed snapshots on the members of `stack`, and returns their part of the manifest. */
export async function verifySnapshots(
  leased: LeasedSession,
  stack: ClusterDescription,
  support: VolumeSupport,
  { node, volumes }: StartedSnapshots,
): Promise<Pick<BackupManifest, 'data' | 'volumes'>> {
  const { session } = leased;
  await using sshPools = new SshPools(session.sshPools);
  const target = { ...(await buildConnectionTarget(session, stack)), sshPools };
  await using opened = openForObservation(target);
  const sizes: number[] = [];
  for (const [origin, snapshot] of Object.entries(volumes)) {
    const { sizeGiB, encrypted } = await requireSnapshot(leased, snapshot);
    if (!encrypted) throw new Error(`${snapshot} is not encrypted, because its volume is not.`);
    sizes.push(sizeGiB);
    const members = await listRunningMembers(opened.observationPorts, stack);
    const reader = members.find(({ name }) => name !== origin) ?? members[0];
    if (reader === undefined) throw new Error(`No instance is running that could verify ${snapshot}.`);
    const temporary = sourceVolumesOf(target);
    try {
      const volume = await temporary.attach(snapshot, reader.instance);
      await withSource(scriptTarget(leased, target, reader, stepMs(0)), volume, (path) =>
        support.verify(path),
      );
    } finally {
      await removeSourceVolumes(leased, temporary);
    }
  }
  const data = { kind: 'volume', snapshot: volumes[node] ?? '', sizeGiB: Math.max(...sizes), node } as const;
  return support.listReplicaSets === undefined ? { data } : { data, volumes };
}

/** Safety rule: a snapshot is read again under the lease, because another command may have deleted it since it completed. */
async function requireSnapshot({ session }: LeasedSession, snapshot: string): Promise<VolumeSnapshot> {
  const all = await listVolumeSnapshots(session.clients.ec2Reads, clusterId(session));
  const found = all.find(({ id }) => id === snapshot);
  if (found === undefined) throw new Error(`${snapshot} was deleted before the backup was stored.`);
  return found;
}

/** Waits until a snapshot is complete. Rejects if it fails or is deleted. */
export async function waitForSnapshot(
  {
    session,
    signals,
  }: { readonly session: ClusterSession; readonly signals: { readonly leave: AbortSignal } },
  snapshot: string,
): Promise<VolumeSnapshot> {
  let missingSince: number | undefined;
  const found = await poll<VolumeSnapshot | null>(
    async () => {
      const all = await listVolumeSnapshots(session.clients.ec2Reads, clusterId(session));
      const value = all.find(({ id }) => id === snapshot);
      if (value !== undefined) {
        missingSince = undefined;
        return value.state === 'pending' ? { kind: 'not-yet', because: 'pending' } : { kind: 'done', value };
      }
      const now = session.now().getTime();
      missingSince ??= now;
      return now - missingSince < missingMs
        ? { kind: 'not-yet', because: 'not listed' }
        : { kind: 'done', value: null };
    },
    { what: `${snapshot} to complete`, everyMs: 3_000, deadlineMs: completionMs, signal: signals.leave },
  );
  if (found === null) throw new Error(`${snapshot} was deleted before it was complete.`);
  if (found.state !== 'completed') throw new Error(`${snapshot} failed with the state "${found.state}".`);
  return found;
}
