import type { ClientPort, ClientSupport, Port, Provisioning, ServiceDefinition } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { consulDriver } from '../driver/driver.js';
import { checkProviderFiles } from '../driver/provider-files.js';
import { consulRules } from '../driver/rules.js';
import { traitsOf } from '../driver/traits.js';
import { snapshotFolder } from '../snapshot/store.js';
import {
  apiPort,
  readOperatorToken,
  connectToConsul,
  openConsulTransport,
  operatorTokens,
  tokenOfPeople,
} from '../access/consul-api.js';
import { consulAdoption } from './adoption.js';
import { consulBackup } from './backup.js';
import { diagnostics } from './diagnostics.js';
import { gossipKeyName, newGossipKey } from './gossip-key.js';
import { gossipRotation } from './gossip-rotation.js';
import { overrides } from './overrides.js';
import { consulRebuild } from './rebuild.js';
import { sharedGossipKey } from './shared-gossip-key.js';

/** Raft's election timeout with `raft_multiplier` 1, which the images set (ms). Used until members report their own. */
const electionTimeoutMs = 1_000;

/** Deadline of a local read (ms). A healthy member responds at once. */
const readMs = 10_000;

/** Server RPC and gossip (Consul, "Required ports"). The HTTP API listens on loopback and is reached through SSH. */
const peerPorts: readonly Port[] = [
  { name: 'rpc', port: 8300, protocol: 'tcp' },
  { name: 'gossip-tcp', port: 8301, protocol: 'tcp' },
  { name: 'gossip-udp', port: 8301, protocol: 'udp' },
];

/** The ports of client agents: RPC to the servers, and gossip in both directions. */
export const consulAgentPorts: readonly ClientPort[] = peerPorts.map((port) =>
  port.name === 'rpc' ? port : { ...port, ways: 'both' },
);

/** Provisioning for images that have a gossip key and neither ACLs nor TLS. */
export const loopbackProvisioning: Provisioning = {
  loginUser: 'admin',
  diagnostics: [diagnostics],
  peerPorts,
  instanceTags: () => ({ 'consul-type': 'server', 'moult:secrets': gossipKeyName }),
  ensureSecrets: async (secrets) => {
    await secrets.ensure(gossipKeyName, newGossipKey);
  },
  sharedSecret: sharedGossipKey,
  operatorSecrets: [],
  operatorOnlySecrets: operatorTokens,
  missingFeatures: async (secrets, operators) => [
    ...((await consulAccess.readMode(secrets, operators)) === 'off' ? [] : ['authentication' as const]),
    ...((await consulAccess.readRpcTls(secrets)) === 'accept' ? [] : ['rpc-tls' as const]),
  ],
  inspectCommand: { anonymous: 'consul members' },
};

/** Configures the `consul` command to reach the cluster through an SSH tunnel. */
export const consulCommandLine: ClientSupport = {
  port: apiPort,
  addresses: 'one',
  settings: ([address = ''], secrets) => {
    const token = tokenOfPeople(secrets);
    return {
      variables: {
        CONSUL_HTTP_ADDR: address,
        CONSUL_HTTP_SSL: null,
        CONSUL_HTTP_TOKEN: token === undefined ? null : { file: 'token', as: 'text' },
      },
      files: token === undefined ? {} : { token },
    };
  },
  page: '/ui/',
  example: 'consul members',
};

/** The service definition for Consul images v1 and v2, whose API listens on loopback only. */
export const consulLoopback: ServiceDefinition = {
  contractVersion: 1,
  name: 'consul',
  rules: (seen, version) => consulRules(traitsOf(seen, { version, electionTimeoutMs })),
  driver: ({ connection, rules, snapshots, snapshotKey }) => ({
    ...consulDriver({
      rules,
      nodes: connection.nodes,
      connect: (node) => connectToConsul(connection, node),
      snapshots: snapshotFolder(snapshots, snapshotKey),
      now: connection.now,
      timing: connection,
    }),
    checkImage: async (node) => {
      const [transport, { token = null }] = await Promise.all([
        openConsulTransport(connection, node),
        readOperatorToken(connection),
      ]);
      // Consul waits up to 7 s for a leader before it responds.
      return checkProviderFiles({ transport, token, deadlineMs: 10_000 }, connection, node);
    },
  }),
  provisioning: loopbackProvisioning,
  adoption: consulAdoption,
  overrides,
  lostSettings: {
    rebuild:
      'A rebuilt server does not keep its maintenance mode, or the services, checks and tokens that were given to its own agent.',
    restore:
      "A server's maintenance mode, and the services, checks and tokens of its own agent, are not part of a backup. Set them again where they are missing.",
  },
  rebuild: consulRebuild,
  backup: consulBackup,
  rotations: { default: gossipRotation },
  client: consulCommandLine,
  workload: async () => (await import('../workload/index.js')).workload,
  keyValue: async (connection, node) => {
    const member = await connectToConsul(connection, node);
    return {
      write: async (key, value, limits) => {
        if ((await member.writeKey({ key, value }, limits)) !== 'written')
          throw new Error(`${key} was not written`);
      },
      delete: (key, limits) => member.deleteKey(key, limits),
      missing: async (values) => {
        const missing: string[] = [];
        // Parallel reads would each open a connection, and spend their deadlines waiting for the others' handshakes.
        for (const [key, value] of values) {
          const { entries } = await member.readKey(key, 'stale', { deadlineMs: readMs });
          if (!entries.some((entry) => Buffer.from(entry.value).toString('utf8') === value))
            missing.push(key);
        }
        return missing;
      },
    };
  },
};
