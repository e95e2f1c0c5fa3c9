import { type Clients, findLostAddresses, describeLostAddress } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { Plan } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';

/**
 * Refuses a plan whose new machines nobody would reach, because somebody has made their subnets private.
 * @throws {CommandFailed} (4) with a sentence for each.
 */
export async function refuseUnreachable(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  { moves }: Pick<Plan, 'moves'>,
  network?: ClusterDescription['network'],
): Promise<void> {
  // There the launch asks for an address, and not the subnet.
  if (network?.publicAddresses === 'yes') return;
  const lost = await findLostAddresses(
    ec2Reads,
    moves.flatMap(({ from }) => from ?? []),
  );
  if (lost.length > 0) throw CommandFailed.of('no-public-address', 4, lost.map(describeLostAddress));
}
