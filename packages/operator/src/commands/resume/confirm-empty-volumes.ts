import { markEmpty, readFormatStage } from '@moult/aws/internal';
import { CommandFailed, poll } from '@moult/service';
import { decideAction } from '../../rollout/admit-action.js';
import type { ProvisionedCluster } from '../../provisioned/rollout/provisioned-cluster.js';
import type { MemberSession } from '../../provisioned/session/cluster-session.js';

/** Timeout for a new tag to appear in EC2's listings (ms). AWS advises retrying for up to five minutes. */
const visibleMs = 300_000;

/**
 * Marks data volumes of a stopped run as empty, on the operator's confirmation (`resume --format`). The instance still refuses to format a
 * volume with a signature.
 * @throws {CommandFailed} (1) for a volume that the run does not use, (4) for one that is known to have data. No volume is marked then.
 */
export async function confirmEmptyVolumes(
  { clients: { ec2Reads }, now, say, interrupts }: MemberSession,
  cluster: ProvisionedCluster,
  named: readonly string[],
): Promise<void> {
  // Throws unless there is a run to resume.
  await decideAction('resume', cluster);
  const own = cluster.last.progress.plan?.nodes.map(({ volume }) => volume) ?? [];
  const volumes = [...new Set(named.flatMap((one) => one.toLowerCase().split(',')))];
  for (const volume of volumes) {
    if (!own.includes(volume)) {
      const because = `The cluster has no data volume ${JSON.stringify(volume)}. Its volumes are ${own.join(', ')}.`;
      throw CommandFailed.ofInput(because);
    }
    const { kind } = await readFormatStage(ec2Reads, volume);
    if (kind === 'initialised' || kind === 'from-snapshot') {
      const history = kind === 'initialised' ? 'has held data' : 'was created from a snapshot';
      throw CommandFailed.of('volume-has-data', 4, `${volume} ${history}, so it is never formatted.`);
    }
  }
  const markAndWait = async (volume: string): Promise<void> => {
    const mark = await markEmpty(ec2Reads, volume, now());
    // The run would halt again if it read the volume's previous tags.
    await poll(
      async () => {
        const stage = await readFormatStage(ec2Reads, volume);
        return stage.kind === 'empty' && stage.mark === mark
          ? { kind: 'done', value: null }
          : { kind: 'not-yet', because: 'EC2 does not list the tag yet' };
      },
      { what: `the tag of ${volume}`, everyMs: 500, deadlineMs: visibleMs, signal: interrupts.first },
    );
    say(`${volume} is marked as empty, and may be formatted once`);
  };
  await Promise.all(volumes.map(markAndWait));
}
