import type { Rebuild } from '@moult/service';
import { readOperatorToken, openConsulTransport } from '../access/consul-api.js';
import { operatorSecretNames } from '../access/secrets.js';
import { ask } from '../client/ask.js';
import { readRaftPeers } from '../client/raft.js';

/** The deadline of a membership change, which waits for the quorum (ms). */
const deadlineMs = 8_000;

/**
 * Rebuilds a member by removing its server from gossip, Raft and the catalog. The new server generates its own node id, and autopilot
 * promotes it once it has caught up.
 */
export const consulRebuild: Rebuild = {
  needs: 'quorum',
  remove: async ({ connection, node }) => {
    const [other = ''] = connection.nodes;
    const { token = null } = await readOperatorToken(connection);
    const caller = { transport: await openConsulTransport(connection, other), token, deadlineMs };
    const members = await readRaftPeers(caller, 'leader', {});
    const old = members.find(({ address }) => address.startsWith(`${node.serviceAddress}:`));
    if (old !== undefined) {
      // Remove the server from gossip first, or the leader would add it to Raft again.
      if (old.node !== null)
        await ask(caller, { method: 'PUT', path: `/v1/agent/force-leave/${encodeURIComponent(old.node)}` });
      const path = `/v1/operator/raft/peer?id=${encodeURIComponent(old.id)}`;
      await ask(caller, { method: 'DELETE', path });
    }
    // Until Consul has detected the failure, the catalog reserves the name for the old node id. Moult's own token lacks `node:write`.
    const management = (await connection.operatorOnly?.())?.get(operatorSecretNames.management) ?? token;
    const body = JSON.stringify({ Node: node.name });
    await ask({ ...caller, token: management }, { method: 'PUT', path: '/v1/catalog/deregister', body });
  },
  clear: ['consul'],
  create: ['bootstrapped'],
  copy: ['certifies-agents'],
};
