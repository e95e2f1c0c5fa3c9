import { gossipKeyName } from './gossip-key.js';
import { consulClient } from '../client/client.js';
import { consulKeyring, type GossipRing } from '../client/keyring.js';
import type { GossipMember } from '../client/agent.js';
import { errorMessage } from '@moult/rolling-upgrade';
import { callerOf, consulTransport } from '../access/consul-api.js';
import type { ClusterConnection, SharedSecret, SharedSecretAnswer } from '@moult/service';

/** The gossip key, which every agent has and a server tells. */
export const sharedGossipKey: SharedSecret = {
  name: gossipKeyName,
  ask: askKey,
  byHand: 'consul keyring -list',
};

async function askKey(reach: ClusterConnection): Promise<SharedSecretAnswer> {
  const caller = await callerOf(reach);
  const reasons: string[] = [];
  for (const node of reach.nodes) {
    try {
      const transport = await consulTransport(reach, node);
      const alive = countServers(await consulClient(transport, caller).agentMembers());
      // Safety rule: one that has begun with another key than the others sees none of them, and would tell the wrong one.
      if (alive * 2 > reach.nodes.length) return keyInUse(await consulKeyring(transport, caller).rings());
      reasons.push(`${node}: it sees ${String(alive)} of ${String(reach.nodes.length)} servers`);
    } catch (error) {
      reasons.push(`${node}: ${errorMessage(error)}`);
    }
  }
  return { kind: 'not-told', because: reasons.join('; ') };
}

function countServers(members: readonly GossipMember[]): number {
  return members.filter(({ role, status }) => role === 'server' && status === 'alive').length;
}

/** The one key with which every agent sends. While a key takes the place of another, an older Consul does not say which of them that is. Pure. */
export function keyInUse(rings: readonly GossipRing[]): SharedSecretAnswer {
  const [key, ...others] = new Set(rings.flatMap(({ keys, inUse }) => inUse ?? [...keys.keys()]));
  if (key === undefined) return { kind: 'not-told', because: 'servers have none' };
  if (others.length === 0) return { kind: 'told', value: key };
  return { kind: 'not-told', because: `servers have ${String(others.length + 1)} keys, and one is in use` };
}
