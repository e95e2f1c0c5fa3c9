import { type CallOptions, MemberSilent } from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { connectToConsul, openConsulTransport, readOperatorToken } from '../access/consul-api.js';
import { operatorSecretNames } from '../access/secrets.js';
import { type GossipMember, listAgentMembers } from '../client/agent.js';
import { ask, type Caller } from '../client/ask.js';
import { type RaftServer, readRaftPeers } from '../client/raft.js';

/** The deadline of a membership change, which waits for the quorum (ms). */
const changeMs = 8_000;

/** The deadline of a leave (ms). By then a server has left gossip, and it drains its requests without the caller. */
const leaveMs = 10_000;

/** The deadline of a member's view of gossip (ms). It is short, so that a member that hangs does not hold up a removal. */
const viewMs = 2_000;

/** A server to remove. Without `name`, the names that gossip has at its address count. */
interface Server {
  readonly address: string;
  readonly name?: string;
}

/** Narrows a connection to one member that responds and has a leader. */
export async function chooseReachable(
  connection: ClusterConnection,
  limits: CallOptions = {},
): Promise<ClusterConnection> {
  const replies = connection.nodes.map(async (name) => {
    if ((await (await connectToConsul(connection, name)).statusLeader(limits)) === null)
      throw new Error('no leader');
    return { ...connection, nodes: [name] };
  });
  return Promise.any(replies).catch(() => Promise.reject(new Error('no other server reports a leader')));
}

/** Whether the connection's first member sees a server at this address as alive in gossip. */
export async function isAlive(
  connection: ClusterConnection,
  address: string,
  limits: CallOptions = {},
): Promise<boolean> {
  const servers = await listServersAt(await openCaller(connection), address, limits);
  return servers.some(({ status }) => status === 'alive');
}

/** Makes a server leave gracefully and exit. It also resolves if the server does not respond. */
export async function requestLeave(
  connection: ClusterConnection,
  node: string,
  limits: CallOptions = {},
): Promise<void> {
  const transport = await openConsulTransport(connection, node);
  const caller = { transport, token: await readManagementToken(connection), deadlineMs: leaveMs };
  await ask(caller, { ...limits, method: 'PUT', path: '/v1/agent/leave' }).catch((error: unknown) => {
    if (!(error instanceof MemberSilent)) throw error;
  });
}

/** Removes a server from gossip, Raft and the catalog, through the connection's first member. Idempotent. */
export async function removeServer(
  connection: ClusterConnection,
  { address, name }: Server,
  limits: CallOptions = {},
): Promise<void> {
  const caller = await openCaller(connection);
  // Gossip names the server, because the list of peers may show the name of an earlier server at the same address.
  const servers = await listServersAt(caller, address, limits);
  // Remove the server from gossip first, or the leader would add it to Raft again. One that is leaving or has left is skipped, because old
  // versions would gossip that leave for ever: https://github.com/hashicorp/consul/issues/8179
  for (const server of servers.filter(({ status }) => status === 'alive' || status === 'failed')) {
    const path = `/v1/agent/force-leave/${encodeURIComponent(server.name)}`;
    await ask(caller, { ...limits, method: 'PUT', path });
  }
  await deletePeer(caller, address, limits);
  // Until Consul has detected the failure, the catalog reserves the name for the old node id.
  const manager = { ...caller, token: await readManagementToken(connection) };
  for (const node of name === undefined ? servers.map((server) => server.name) : [name]) {
    const body = JSON.stringify({ Node: node });
    await ask(manager, { ...limits, method: 'PUT', path: '/v1/catalog/deregister', body });
  }
}

/**
 * Erases the removed servers at an address from gossip. Safety rule: when Consul declares such a server dead, and again when it forgets it a
 * day later, the other servers drop their route to that address. If a server with another name has it by then and leads, they answer "No
 * cluster leader" (seen with 1.7.3). Resolves with false while a member has not declared the server dead, and does nothing if it still runs.
 */
export async function pruneServers(
  connection: ClusterConnection,
  address: string,
  limits: CallOptions,
): Promise<boolean> {
  const replies = await Promise.allSettled(
    connection.nodes.map(async (node) => {
      const caller = await openCaller({ ...connection, nodes: [node] });
      const servers = await listServersAt(caller, address, { ...limits, deadlineMs: viewMs });
      return servers.map((server) => ({ ...server, caller }));
    }),
  );
  if (replies.every((reply) => reply.status === 'rejected')) return false;
  const seen = replies.flatMap((reply) => (reply.status === 'fulfilled' ? reply.value : []));
  for (const [name, views] of Map.groupBy(seen, (server) => server.name)) {
    const [first] = views;
    if (first === undefined || views.every(({ status }) => status === 'alive')) continue;
    // Pruning a server that is not dead yet blocks a member's gossip for 8 s.
    if (views.some(({ status }) => status === 'alive' || status === 'leaving')) return false;
    const path = `/v1/agent/force-leave/${encodeURIComponent(name)}?prune`;
    await ask(first.caller, { ...limits, method: 'PUT', path });
  }
  return true;
}

async function deletePeer(caller: Caller, address: string, limits: CallOptions): Promise<void> {
  const findPeer = async (): Promise<RaftServer | undefined> =>
    (await readRaftPeers(caller, 'leader', limits)).find((peer) => isPeerAt(peer, address));
  const peer = await findPeer();
  if (peer === undefined) return;
  const path = `/v1/operator/raft/peer?id=${encodeURIComponent(peer.id)}`;
  await ask(caller, { ...limits, method: 'DELETE', path }).catch(async (error: unknown) => {
    // The leader removes a server that has left by itself, and may have been first.
    if ((await findPeer()) !== undefined) throw error;
  });
}

/** Whether a Raft peer listens at this IP address. Pure. */
export function isPeerAt(peer: RaftServer, address: string): boolean {
  return peer.address.startsWith(`${address}:`);
}

async function listServersAt(
  caller: Caller,
  address: string,
  limits: CallOptions,
): Promise<readonly GossipMember[]> {
  const members = await listAgentMembers(caller, limits);
  return members.filter((member) => member.role === 'server' && member.address === address);
}

async function openCaller(connection: ClusterConnection): Promise<Caller> {
  const { token = null } = await readOperatorToken(connection);
  const transport = await openConsulTransport(connection, connection.nodes[0] ?? '');
  return { transport, token, deadlineMs: changeMs };
}

/** In a cluster that Moult has created, its own token lacks `agent:write` and `node:write`. */
async function readManagementToken(connection: ClusterConnection): Promise<string | null> {
  const management = (await connection.operatorOnly?.())?.get(operatorSecretNames.management);
  return management ?? (await readOperatorToken(connection)).token ?? null;
}
