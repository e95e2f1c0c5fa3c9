import {
  listClusterInstances,
  type FileSystemSize,
  measureFileSystemSize,
  growFileSystem,
} from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { type Clock, errorMessage } from '@moult/rolling-upgrade/internal';
import { cautionLine } from '../../messages/plan-lines.js';
import { observeUntilHealthy } from '../../rollout/observe-until-healthy.js';
import { openForObservation, SshPools } from '../engine/open-cluster.js';
import { nodesOf } from '../engine/release-of.js';
import { clusterId, type CommandSession, type ClusterSession } from '../session/cluster-session.js';
import { withClusterLease } from '../stack/with-cluster-lease.js';
import { buildConnectionTarget } from './open-run.js';

const gib = 2 ** 30;

/** A node whose file system is smaller than its volume is, or is about to be. */
export interface Growth {
  readonly node: string;
  readonly instance: string;
  readonly toGiB: number;
  /** Whether the file system is so full that the planner may refuse the upgrade, or the member may have crashed. */
  readonly isNearlyFull: boolean;
}

/** SSH timeout (ms). A running instance responds within a second; an unreachable one is skipped here and reported by the planner. */
const sshMs = 5_000;

/** How often to retry until the instance sees its volume's new size. That usually takes seconds; these attempts span five minutes. */
const sizeAttempts = 150;
const sizePauseMs = 2_000;

/** How often a restarted member is observed, which gives it about half a minute to become healthy before planning starts. */
const recoveryObservations = 30;

/** The growth that a file system needs, or null. Volumes have whole GiB, and ext4 may leave its last block group unused. Pure. */
export function growthOf(size: FileSystemSize, wantedGiB: number): Omit<Growth, 'instance' | 'node'> | null {
  const toGiB = Math.max(wantedGiB, Math.floor(size.deviceBytes / gib));
  if (size.fileSystemBytes > (toGiB - 0.5) * gib) return null;
  return { toGiB, isNearlyFull: size.freeBytes < 0.1 * size.fileSystemBytes };
}

/** Finds the file systems that are smaller than their volume or than `wantedGiB`. Skips unreachable nodes. Changes nothing. */
export async function findGrowths(
  session: ClusterSession,
  description: ClusterDescription,
  wantedGiB: number,
): Promise<readonly Growth[]> {
  const instances = await listClusterInstances(session.clients.ec2Reads, clusterId(session));
  const running = instances.filter(({ state }) => state === 'running');
  if (running.length === 0) return [];
  await using own = new SshPools();
  const pool = (session.sshPools ?? own).to(await buildConnectionTarget(session, description));
  const found = await Promise.all(
    running.map(async ({ id, node }) => {
      const size = await pool
        .open(id, sshMs)
        .then(measureFileSystemSize)
        .catch(() => null);
      const growth = size === null ? null : growthOf(size, wantedGiB);
      return growth === null || node === undefined ? [] : [{ node, instance: id, ...growth }];
    }),
  );
  return found.flat().sort((one, other) => one.node.localeCompare(other.node));
}

/**
 * Grows the file systems of all nodes, or of `only` these, to the size of their volumes, under the lease. A failure is only a warning, because
 * it must not block a repair: the planner refuses a disk that is still full, and the next command tries again. `sizeGiB` is the
 * size to wait for, if Terraform's state does not have it.
 */
export async function growFileSystems(
  from: CommandSession,
  description: ClusterDescription,
  { only, sizeGiB }: { readonly only?: readonly { readonly node: string }[]; readonly sizeGiB?: number } = {},
): Promise<void> {
  const found = await findGrowths(from, description, sizeGiB ?? description.choices?.dataVolumeGiB ?? 0);
  const growths = found.filter(({ node }) => only?.some((one) => one.node === node) ?? true);
  if (growths.length === 0) return;
  await withClusterLease(from, async ({ session, signals, still }) => {
    await using sshPools = new SshPools(session.sshPools);
    const way = { ...(await buildConnectionTarget(session, description)), sshPools };
    const { observationPorts } = openForObservation(way);
    const release = { cluster: description.cluster, nodes: nodesOf(description) };
    await growEach(growths, {
      mayStop: session.cloud.kind === 'local',
      clock: observationPorts.clock,
      say: session.say,
      grow: async ({ instance, toGiB }, mode) => {
        signals.leave.throwIfAborted();
        const ssh = await sshPools.to(way).open(instance, sshMs);
        await still();
        return growFileSystem(ssh, { bytes: toGiB * gib, mode });
      },
      healthy: async (wait) => {
        const seen = await observeUntilHealthy(
          observationPorts,
          release,
          wait === 'wait' ? recoveryObservations : 1,
        );
        const { members } = seen.service;
        return new Map(members.map(({ node, answer }) => [node, answer.kind !== 'silent' && answer.healthy]));
      },
    });
  });
}

/** The operations needed to grow the nodes' file systems. */
export interface GrowthPorts {
  /** Whether a member may be stopped if its kernel cannot grow a mounted file system, as on the local cloud. */
  readonly mayStop: boolean;
  readonly clock: Pick<Clock, 'sleep'>;
  readonly say: (line: string) => void;
  readonly grow: (growth: Growth, mode: 'offline' | 'online') => ReturnType<typeof growFileSystem>;
  /** The health of every member, by node. `wait` gives unhealthy ones time to recover. */
  readonly healthy: (wait: 'now' | 'wait') => Promise<ReadonlyMap<string, boolean>>;
}

/** Grows file systems one at a time, those of unhealthy members first. */
export async function growEach(growths: readonly Growth[], ports: GrowthPorts): Promise<void> {
  const before = await ports.healthy('now');
  const rank = ({ node }: Growth): number => (before.get(node) === true ? 1 : 0);
  for (const growth of [...growths].sort((one, other) => rank(one) - rank(other))) {
    const { node, toGiB } = growth;
    const failure = await growOne(growth, ports).catch(errorMessage);
    ports.say(
      failure === null
        ? `the file system of ${node} has grown to ${String(toGiB)} GiB`
        : cautionLine(`The file system of ${node} has not grown: ${failure}. Run the command again.`),
    );
  }
  await ports.healthy('wait');
}

/** Grows one node's file system. Returns the reason for a failure, or null on success. */
async function growOne(
  growth: Growth,
  { grow, clock, mayStop, healthy }: GrowthPorts,
): Promise<string | null> {
  let outcome = await grow(growth, 'online');
  for (let attempt = 1; outcome.kind === 'again' && attempt < sizeAttempts; attempt += 1) {
    await clock.sleep(sizePauseMs);
    outcome = await grow(growth, 'online');
  }
  if (outcome.kind === 'refused' && mayStop) {
    // Safety rule: a healthy member is stopped only while all others are healthy.
    const isDown = (await healthy('now')).get(growth.node) === false;
    if (!isDown && [...(await healthy('wait')).values()].includes(false))
      return 'growing it requires stopping the service, and another member is unhealthy';
    outcome = await grow(growth, 'offline');
  }
  return outcome.kind === 'done' ? null : outcome.because;
}
