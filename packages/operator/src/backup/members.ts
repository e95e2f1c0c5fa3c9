import { type ScriptTarget, SourceVolumes, tagKeys } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage, type ObservationPorts } from '@moult/rolling-upgrade/internal';
import type { ClusterTarget, SshPools } from '../provisioned/engine/open-cluster.js';
import type { LeasedSession } from '../provisioned/stack/with-cluster-lease.js';

/** A node with the running instance that has its data volume. */
export type Member = ClusterDescription['nodes'][number] & {
  readonly instance: string;
  readonly image: string;
};

/** A cluster whose SSH sessions are shared between the engine's ports and scripts. */
export type PooledTarget = ClusterTarget & { readonly sshPools: SshPools };

/** The timeout of one remote call (ms). It equals the engine's, and is much shorter than the lease. */
export const callMs = 20_000;

/**
 * The deadline of one backup or restore step (ms): ten minutes plus two per GiB, because a new volume may read its snapshot from S3 at only
 * 10 MiB/s.
 */
export function stepMs(sizeGiB: number): number {
  return 600_000 + sizeGiB * 120_000;
}

/** The nodes that have a running instance. */
export async function listRunningMembers(
  { eyes }: ObservationPorts,
  { cluster, nodes }: ClusterDescription,
): Promise<readonly Member[]> {
  const { volumes, instances } = await eyes.cloud(
    cluster,
    nodes.map((one) => one.volumeId),
  );
  return nodes.flatMap((node) => {
    const attachment = volumes.find(({ id }) => id === node.volumeId)?.attachment;
    const instance = attachment?.kind === 'attached' ? attachment.instance : '';
    const running = instances.find(({ id, state }) => id === instance && state === 'running');
    return running === undefined ? [] : [{ ...node, instance, image: running.image }];
  });
}

/**
 * Returns an SSH target for running scripts on a member. It checks the lease before each session, because otherwise only the AWS clients
 * do.
 */
export function scriptTarget(
  leased: LeasedSession,
  target: PooledTarget,
  { name, instance }: Member,
  deadlineMs: number,
): ScriptTarget {
  const signal = leased.signals.leave;
  const open: ScriptTarget['open'] = async () => {
    signal.throwIfAborted();
    await leased.still();
    return target.sshPools.to(target).open(instance, callMs);
  };
  return { node: name, open, deadlineMs, signal };
}

/** The cluster's temporary volumes for reading a volume snapshot. */
export function sourceVolumesOf({ clients, description, tags }: ClusterTarget): SourceVolumes {
  return new SourceVolumes(clients.ec2, { ...description, tags });
}

/** Removes the temporary volumes. A failure is only a warning, because it must not cost a verified backup or stop a restore. */
export async function removeSourceVolumes({ session }: LeasedSession, sources: SourceVolumes): Promise<void> {
  await sources.removeAll().catch((error: unknown) => {
    session.say(
      `warning: temporary volumes with the tag ${tagKeys.sourceFor} remain, and can be deleted: ${errorMessage(error)}`,
    );
  });
}
