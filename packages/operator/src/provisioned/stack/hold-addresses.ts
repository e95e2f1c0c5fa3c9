import { holdAddresses } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { describeTakenAddresses } from '../session/find-network.js';
import type { CommandHints } from '../../messages/command-hints.js';

/**
 * In an existing VPC, assigns the service addresses of nodes without an instance to a placeholder network interface, so that nothing else
 * takes them. A dedicated VPC has subnet reservations instead.
 * @throws {CommandFailed} (4) naming the interface that has taken one.
 */
export async function holdServiceAddresses(
  ec2: EC2Client,
  description: ClusterDescription,
  hints: CommandHints,
): Promise<void> {
  if (description.network === undefined) return;
  const taken = await holdAddresses(ec2, description);
  if (taken.length > 0)
    throw CommandFailed.of('address-taken', 4, describeTakenAddresses(taken), hints.again);
}
