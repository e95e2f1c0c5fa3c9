import { endpointConnections, readVia } from '@moult/aws';
import { CommandFailed } from '@moult/service';

/**
 * Refuses a cluster that has too many nodes for its route. A run connects to every node, and to one new instance or root volume.
 * @throws {CommandFailed} (4)
 */
export function requireEnoughConnections(via: string | undefined, nodes: number): void {
  if (via === undefined || readVia(via)?.kind !== 'endpoint' || nodes < endpointConnections) return;
  throw CommandFailed.of(
    'setting-refused',
    4,
    `An EC2 Instance Connect Endpoint allows ${String(endpointConnections)} connections, and ${String(nodes)} nodes need ${String(nodes + 1)}. Set via to a bastion, or connect through a VPN.`,
  );
}
