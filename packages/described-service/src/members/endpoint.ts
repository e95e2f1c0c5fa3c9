import { readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection, MemberEndpoint } from '@moult/service';
import type { Description } from '../format/description.js';

/** The address by which the other members know each node. */
export function listAddresses({ adopted, serviceAddresses }: ClusterConnection): ReadonlyMap<string, string> {
  return adopted?.addresses ?? serviceAddresses ?? new Map();
}

/** Finds a member's API: where adoption discovered it, or else on the loopback interface of a node that Moult created. */
export async function findEndpoint(
  { server: { port }, create }: Description,
  connection: ClusterConnection,
  node: string,
): Promise<MemberEndpoint> {
  if (connection.adopted !== undefined) return connection.adopted.endpoint(node);
  const [host, dial] = ['127.0.0.1', await connection.forward(node, port)];
  if (create?.https !== true) return { address: { scheme: 'http', host, port }, dial };
  return { address: { scheme: 'https', host, port }, dial, tls: { ca: await readSecret(connection, 'ca') } };
}
