import type { Rebuild } from '@moult/service';
import { callerOf, consulTransport } from '../access/consul-api.js';
import { ask } from '../client/ask.js';
import { raftPeers } from '../client/raft.js';

/** The deadline of a membership change, which waits for the quorum (ms). */
const deadlineMs = 8_000;

/**
 * Rebuilds a member by removing its server from gossip and from Raft. The new server generates its own node id, and autopilot promotes it
 * once it has caught up.
 */
export const consulRebuild: Rebuild = {
  needs: 'quorum',
  remove: async ({ connection, node }) => {
    const [other = ''] = connection.nodes;
    const { token = null } = await callerOf(connection);
    const caller = { transport: await consulTransport(connection, other), token, deadlineMs };
    const members = await raftPeers(caller, 'leader', {});
    const old = members.find(({ address }) => address.startsWith(`${node.serviceAddress}:`));
    if (old === undefined) return;
    // Remove the server from gossip first, or the leader would add it to Raft again.
    if (old.node !== null)
      await ask(caller, { method: 'PUT', path: `/v1/agent/force-leave/${encodeURIComponent(old.node)}` });
    const path = `/v1/operator/raft/peer?id=${encodeURIComponent(old.id)}`;
    await ask(caller, { method: 'DELETE', path });
  },
  clear: ['consul'],
  create: ['bootstrapped'],
  copy: ['certifies-agents'],
};
