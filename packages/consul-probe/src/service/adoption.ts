import type { AdoptionSupport } from '@moult/service';
import { connectToConsul } from '../access/consul-api.js';
import { rpcTlsOf } from '../access/rpc-tls.js';
import { consulRules } from '../driver/rules.js';
import { traitsOf } from '../driver/traits.js';
import { look } from '../gather/gather.js';
import { judge } from '../health/judge.js';
import { describeReason } from '../health/reason.js';
import { consulReplacement } from './replacement.js';

/** Raft's election timeout at Consul's default `raft_multiplier` (ms). Used until members report their own. */
const electionTimeoutMs = 5_000;

/** The default RPC port, and the byte that requests TLS there: https://github.com/hashicorp/consul/blob/main/agent/pool/conn.go */
const rpcWithTls = { port: 8300, opening: Uint8Array.of(3) };

/** Adopts Consul servers, with the environment variables of the `consul` command. */
export const consulAdoption: AdoptionSupport = {
  server: { process: 'consul', openFile: 'raft/*', environmentPrefix: 'CONSUL_' },
  ports: { usual: [8500, 8501], others: [8300, 8301, 8302, 8502, 8503, 8600] },
  tls: { ca: 'CONSUL_CACERT', cert: 'CONSUL_CLIENT_CERT', key: 'CONSUL_CLIENT_KEY' },
  login: {
    value: 'CONSUL_HTTP_TOKEN',
    file: 'CONSUL_HTTP_TOKEN_FILE',
    parameter: 'MOULT_CONSUL_TOKEN_PARAMETER',
    term: 'token (ACL)',
    advice: 'Set CONSUL_HTTP_TOKEN to a management token: Consul requires one to take a snapshot.',
  },
  leaveCommand: ['consul', 'leave'],
  userDataHazards: [
    {
      pattern: /\bconsul\s+(leave|force-leave|operator\s+raft\s+remove-peer)\b/,
      says: 'makes an existing member leave or rejoin its cluster',
    },
    { pattern: /\bconsul\b.*\bsnapshot["',\s]+restore\b/, says: 'restores a snapshot over the data' },
  ],
  replacement: consulReplacement,
  rules: (seen, version) => consulRules(traitsOf(seen, { version, electionTimeoutMs })),
  ping: async (connection, node, limits) => (await connectToConsul(connection, node)).statusLeader(limits),
  memberName: async (connection, node) => (await (await connectToConsul(connection, node)).agentSelf()).node,
  read: async (connection, node, key) => (await connectToConsul(connection, node)).readKey(key, 'default'),
  workload: async () => (await import('../workload/index.js')).adoptedWorkload,
  health: async (connection) => {
    const clients = await Promise.all(connection.nodes.map((node) => connectToConsul(connection, node)));
    const { members, reasons } = judge(await look(clients, { now: connection.now }));
    return {
      members: members.map(({ member, numbers }) => ({
        name: member,
        version: numbers?.version ?? '-',
        role: numbers?.role ?? 'silent',
      })),
      problems: reasons.map(describeReason),
    };
  },
  certificatePorts: async (connection, { name, address, api }) => {
    // Skip checking the RPC port's certificate if the API uses HTTPS. By default both share one certificate, and Consul logs every RPC
    // connection that sends no request.
    if (api.scheme === 'https') return [];
    const mode = rpcTlsOf(await (await connectToConsul(connection, name)).agentSelf());
    return mode === 'none' || mode === 'not-told' ? [] : [{ host: address, ...rpcWithTls }];
  },
  clientVariables: (urls, { scheme, host, name = host }) => ({
    CONSUL_HTTP_ADDR: urls.join(','),
    ...(scheme === 'https' ? { CONSUL_TLS_SERVER_NAME: name } : { CONSUL_HTTP_SSL: null }),
  }),
};
