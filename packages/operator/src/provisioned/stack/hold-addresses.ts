import { holdAddresses } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { takenSentences } from '../session/find-network.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';

/**
 * Holds the service addresses of nodes that have no machine, in a VPC of others; in one of its own they are reserved.
 * @throws {CommandFailed} (4) with whoever has one of them.
 */
export async function holdServiceAddresses(
  { clients, typed }: Pick<ClusterSession, 'clients' | 'typed'>,
  description: ClusterDescription,
): Promise<void> {
  if (description.network === undefined) return;
  const taken = await holdAddresses(clients.ec2Reads, description);
  if (taken.length > 0) throw CommandFailed.of('address-taken', 4, takenSentences(taken), typed.again);
}
