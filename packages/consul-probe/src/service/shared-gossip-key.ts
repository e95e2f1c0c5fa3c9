import { gossipKeyName } from './gossip-key.js';
import { consulClient } from '../client/client.js';
import { consulKeyring, type GossipRing } from '../client/keyring.js';
import type { GossipMember } from '../client/agent.js';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { readOperatorToken, openConsulTransport } from '../access/consul-api.js';
import { formatConsulCommand } from './server-commands.js';
import type { ClusterConnection, SharedSecret, SharedSecretAnswer } from '@moult/service';

/** The gossip key, which all agents share and which can be read back from a server. */
export const sharedGossipKey: SharedSecret = {
  name: gossipKeyName,
  ask: askKey,
  byHand: formatConsulCommand('keyring -list'),
};

async function askKey(reach: ClusterConnection): Promise<SharedSecretAnswer> {
  const caller = await readOperatorToken(reach);
  const reasons: string[] = [];
  for (const node of reach.nodes) {
    try {
      const transport = await openConsulTransport(reach, node);
      const alive = countServers(await consulClient(transport, caller).agentMembers());
      // Safety rule: a server that started with a different key sees no peers, and would report the wrong key.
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

/** The primary key of all agents. During a rotation, older Consul versions do not report which key is primary. Pure. */
export function keyInUse(rings: readonly GossipRing[]): SharedSecretAnswer {
  const [key, ...others] = new Set(rings.flatMap(({ keys, inUse }) => inUse ?? [...keys.keys()]));
  if (key === undefined) return { kind: 'not-told', because: 'the servers have no gossip key' };
  if (others.length === 0) return { kind: 'told', value: key };
  return {
    kind: 'not-told',
    because: `the servers have ${String(others.length + 1)} gossip keys installed, and do not report which is primary`,
  };
}
