import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Observation } from '@moult/rolling-upgrade/internal';
import { requireCapability } from '@moult/service';
import { defaults } from '../provisioned/session/resolve-settings.js';
import {
  describeThroughput,
  estimateSeconds,
  formatDuration,
  readInstanceBandwidth,
} from './downtime-estimate.js';
import type { AccountSession } from '../provisioned/session/cluster-session.js';

/** Prints how long a recovery keeps the cluster down. Unlike the restore of a backup, it can prepare nothing while the members run. */
export async function sayRecoveryDowntime(
  session: AccountSession,
  stack: ClusterDescription,
  seen: Observation,
  candidates: readonly string[],
): Promise<void> {
  const { release, say } = session;
  const instanceMiBps = await readInstanceBandwidth(session, stack);
  const support = requireCapability(release.service, 'backup');
  const { loader } = ('fromVolume' in support ? support.fromVolume : undefined) ?? support;
  const volumeGiB = stack.choices?.dataVolumeGiB ?? defaults.dataVolumeGiB;
  const sizeGiB = Math.max(0, ...candidates.map((node) => findUsedGiB(seen, node) ?? volumeGiB));
  const { initialize, transfer, restart } = estimateSeconds({
    kind: 'volume',
    loader,
    sizeMiB: sizeGiB * 1024,
    nodes: stack.nodes.length,
    isNew: false,
    instanceMiBps,
  });
  // The survivor copies the data only after the other nodes have. A repair reads the data, streams it, and compacts it.
  const [seconds, more] =
    support.listReplicaSets === undefined
      ? [initialize + 2 * transfer, 'two rounds of EBS snapshots']
      : [3 * transfer * (stack.nodes.length - candidates.length), 'EBS snapshots'];
  say(
    `Estimated downtime: ${formatDuration(seconds + restart)} for ${sizeGiB.toFixed(1)} GiB, plus ${more}.`,
  );
  say(`This assumes ${describeThroughput(instanceMiBps)}.`);
  say('Snapshots usually take minutes, but the first one of a large volume can take hours.');
}

function findUsedGiB({ cloud, guests }: Observation, node: string): number | undefined {
  const own = cloud.instances.filter((one) => one.node === node).map(({ id }) => id);
  const [disk] = guests.flatMap(({ instance, answer }) =>
    own.includes(instance) && answer.kind === 'answered' ? (answer.disks?.data ?? []) : [],
  );
  return disk && (disk.bytes - disk.freeBytes) / 2 ** 30;
}
