import type { AdoptionSupport } from '@moult/service';
import { connectToEtcd } from '../access/reach.js';
import { EtcdRefused } from '../client/refusal.js';
import { look } from '../gather/gather.js';
import { judge } from '../health/judge.js';
import { describeReason } from '../health/reason.js';

/** Adopts etcd members, with the environment variables of `etcdctl`. */
export const etcdAdoption: AdoptionSupport = {
  server: { process: 'etcd', openFile: 'member/snap/db', environmentPrefix: 'ETCD_' },
  ports: { usual: [2379], others: [2380] },
  tls: { ca: 'ETCDCTL_CACERT', cert: 'ETCDCTL_CERT', key: 'ETCDCTL_KEY' },
  login: {
    user: 'ETCDCTL_USER',
    value: 'ETCDCTL_PASSWORD',
    file: 'MOULT_ETCD_PASSWORD_FILE',
    parameter: 'MOULT_ETCD_PASSWORD_PARAMETER',
    term: 'login (auth)',
    advice: 'Set ETCDCTL_USER and ETCDCTL_PASSWORD to a user with the role root.',
  },
  userDataHazards: [
    {
      pattern: /force[-_]new[-_]cluster["']?(?!\s*[=:]\s*["']?(false|0))/i,
      says: 'forms a new cluster of one member',
    },
    {
      pattern: /\betcdctl\b.*\bmember["',\s]+(add|remove)\b/,
      says: 'makes an existing member leave or rejoin its cluster',
    },
    { pattern: /\betcd[cu]tl\b.*\bsnapshot["',\s]+restore\b/, says: 'restores a snapshot over the data' },
  ],
  ping: async (connection, node, limits) => (await connectToEtcd(connection, node)).versions(limits),
  memberName: async (connection, node) => {
    const client = await connectToEtcd(connection, node);
    const [{ memberId }, members] = await Promise.all([client.status(), client.members()]);
    return members.find(({ id }) => id === memberId)?.name ?? BigInt(memberId).toString(16);
  },
  explain: (error, configuration) => {
    if (!(error instanceof EtcdRefused)) return undefined;
    if (error.heard === 'learner')
      return {
        reason: 'learner',
        says: 'it is a learner, which has no vote.',
        next: 'Find its ID with "etcdctl member list" on a voting member. Then run "etcdctl member promote ID" or "etcdctl member remove ID" there.',
      };
    if (!/^404\b/.test(error.says)) return undefined;
    // Look for etcd's configuration file: if one is used, the JSON gateway that Moult needs is off by default.
    const file = configuration.find((one) => /\.(ya?ml|conf)$/.test(one)) ?? 'its configuration file';
    return {
      reason: 'no-json-gateway',
      says: 'etcd’s JSON gateway, which Moult needs, is disabled.',
      next: `Write enable-grpc-gateway: true into ${file}, and restart one member after the other.`,
    };
  },
  read: async (connection, node, key) => (await connectToEtcd(connection, node)).readKey(key, 'linearizable'),
  workload: async () => (await import('../workload/index.js')).adoptedWorkload,
  health: async (connection) => {
    const clients = await Promise.all(connection.nodes.map((node) => connectToEtcd(connection, node)));
    const { members, reasons } = judge(await look(clients, { now: connection.now, hashes: 'no' }));
    return {
      members: members.map(({ member, numbers }) => ({
        name: member,
        version: numbers?.version ?? '-',
        role: numbers?.role ?? 'silent',
      })),
      problems: reasons.map(describeReason),
    };
  },
  certificatePorts: async (connection, node) => {
    const members = await (await connectToEtcd(connection, node.name)).members();
    return (members.find(({ name }) => name === node.name)?.peerUrls ?? [])
      .map((url) => new URL(url))
      .filter(({ protocol }) => protocol === 'https:')
      .map(({ hostname, port }) => ({ host: hostname, port: Number(port) }));
  },
  // Before 3.4, etcdctl defaults to the v2 API.
  clientVariables: (urls) => ({ ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: urls.join(',') }),
};
