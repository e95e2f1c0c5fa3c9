import { type Clients, findLostAddresses, describeLostAddress } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';

/**
 * Refuses a plan whose new instances would be unreachable because their subnets were made private.
 * @throws {CommandFailed} (4) with a sentence for each.
 */
export async function refuseUnreachable(
  { ec2Reads }: Pick<Clients, 'ec2Reads'>,
  { moves }: Pick<Plan, 'moves'>,
  network?: ClusterDescription['network'],
): Promise<void> {
  // No check is needed if instances request their own public address at launch, because the subnet's setting is then irrelevant.
  if (network?.publicAddresses === 'yes') return;
  const lost = await findLostAddresses(
    ec2Reads,
    moves.flatMap(({ from }) => from ?? []),
  );
  if (lost.length > 0) throw CommandFailed.of('no-public-address', 4, lost.map(describeLostAddress));
}
