import {
  type BackupManifest,
  poll,
  startSnapshot,
  tagKeys,
  type VolumeSnapshot,
  volumeSnapshots,
  withSource,
} from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { type BackupSupport, CommandFailed } from '@moult/service';
import { openForObservation, SshPools } from '../provisioned/engine/open-cluster.js';
import { buildConnectionTarget } from '../provisioned/rollout/open-run.js';
import { clusterId } from '../provisioned/session/cluster-session.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';
import { renameRoles } from '../render/role-names.js';
import { leaderOf } from './cluster-state.js';
import { runningMembers, scriptTarget, sourceVolumesOf, stepMs } from './members.js';

/** Timeout for an EBS snapshot to complete (ms). The first snapshot of a large volume can take many hours. */
const completionMs = 24 * 3_600_000;

/** Takes an EBS snapshot of the leader's volume, or of every volume of a partitioned service, and verifies it once it is complete. */
export async function backUpVolumes(
  leased: LeasedSession,
  stack: ClusterDescription,
  support: Extract<BackupSupport, { readonly method: 'volume' }>,
  { id, node }: { readonly id: string; readonly node: string },
): Promise<Pick<BackupManifest, 'data' | 'volumes'>> {
  const { session } = leased;
  await using sshPools = new SshPools();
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
  if (isWhole && (await leaderOf(session, opened.eyes, stack)).node !== node) {
    const because = renameRoles('The leader changed during the backup.', session.release.service.roleNames);
    throw CommandFailed.of('member-unhealthy', 4, because, session.typed.again);
  }
  const sizes: number[] = [];
  for (const [origin, snapshot] of Object.entries(volumes)) {
    session.say(`waiting for ${snapshot} of ${origin} to complete`);
    const { sizeGiB, encrypted } = await completedSnapshot(leased, snapshot);
    if (!encrypted) throw new Error(`${snapshot} is not encrypted, because its volume is not.`);
    sizes.push(sizeGiB);
    const members = await runningMembers(opened.eyes, stack);
    const reader = members.find(({ name }) => name !== origin) ?? members[0];
    if (reader === undefined) throw new Error(`No instance is running that could verify ${snapshot}.`);
    const temporary = sourceVolumesOf(target);
    try {
      const volume = await temporary.attach(snapshot, reader.instance);
      await withSource(scriptTarget(leased, target, reader, stepMs(0)), volume, (path) =>
        support.verify(path),
      );
    } finally {
      await temporary.removeAll();
    }
  }
  const data = { kind: 'volume', snapshot: volumes[node] ?? '', sizeGiB: Math.max(...sizes), node } as const;
  return isWhole ? { data } : { data, volumes };
}

/** Waits until a snapshot is complete. Rejects if it fails. */
export async function completedSnapshot(
  { session, signals }: LeasedSession,
  snapshot: string,
): Promise<VolumeSnapshot> {
  const found = await poll<VolumeSnapshot>(
    async () => {
      const all = await volumeSnapshots(session.clients.ec2Reads, clusterId(session));
      const value = all.find(({ id, state }) => id === snapshot && state !== 'pending');
      return value === undefined ? { kind: 'not-yet', because: 'pending' } : { kind: 'done', value };
    },
    { what: `${snapshot} to complete`, everyMs: 3_000, deadlineMs: completionMs, signal: signals.leave },
  );
  if (found.state !== 'completed') throw new Error(`${snapshot} failed with the state "${found.state}".`);
  return found;
}
