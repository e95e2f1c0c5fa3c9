import type { Rebuild } from '@moult/service';
import { removeServer } from './remove-server.js';

/**
 * Rebuilds a member by removing its server from gossip, Raft and the catalog. The new server generates its own node id, and autopilot
 * promotes it once it has caught up.
 */
export const consulRebuild: Rebuild = {
  needs: 'quorum',
  remove: ({ connection, node }) =>
    removeServer(connection, { address: node.serviceAddress, name: node.name }),
  clear: ['consul'],
  create: ['bootstrapped'],
  copy: ['certifies-agents'],
};
