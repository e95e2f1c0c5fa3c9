import { quoteForShell } from '@moult/member-probe/internal';
import type { ClientSupport, Provisioning, Rotation, ServiceDefinition } from '@moult/service';
import { connectToEtcd } from '../access/reach.js';
import { rootLoginVariable } from '../health/etcdctl.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { credentialsOf } from '../secrets/passwords.js';
import { findDataDamage } from '../version/version-path.js';
import { etcdAdoption } from './adoption.js';
import { accessToEtcd } from './application-access.js';
import { etcdBackup } from './backup.js';
import { createCertificateSupport } from './certificates.js';
import { etcdClientPorts } from './client-ports.js';
import { etcdDiagnostics } from './diagnostics.js';
import { etcdService } from './etcd-service.js';
import { etcdLogins } from './logins.js';
import { etcdQuota } from './quota.js';
import { etcdRebuild } from './rebuild.js';
import { etcdResize } from './resize.js';

/** Deadline of a local read (ms). A healthy member responds at once. */
const readMs = 10_000;

/** Configures etcdctl for tunnels. The members' certificates are also valid for loopback, where the tunnels end. */
const client: ClientSupport = {
  port: 2379,
  addresses: 'each',
  settings: (addresses, secrets) => {
    const login = etcdService.loginOfPeople(secrets);
    const root = credentialsOf('root', secrets);
    return {
      variables: {
        // Before 3.4, etcdctl defaults to the v2 API.
        ETCDCTL_API: '3',
        ETCDCTL_ENDPOINTS: addresses.map((address) => `https://${address}`).join(','),
        ETCDCTL_CACERT: { file: 'ca.pem', as: 'path' },
        ETCDCTL_CERT: { file: 'operator.pem', as: 'path' },
        ETCDCTL_KEY: { file: 'operator.pem', as: 'path' },
        ETCDCTL_USER: login?.name ?? null,
        ETCDCTL_PASSWORD: login === null ? null : { file: 'password', as: 'text' },
        [rootLoginVariable]: { file: 'root-login', as: 'path' },
      },
      files: {
        ...(login === null ? {} : { password: login.password }),
        // The file is empty without authentication, so that the advised commands have one form.
        'root-login':
          root === null ? '' : `export ETCDCTL_USER=root ETCDCTL_PASSWORD=${quoteForShell(root.password)}\n`,
        'ca.pem': secrets.get(etcdSecretNames.clientAuthority) ?? '',
        // The operator's PEM file contains both the key and the certificate.
        'operator.pem': secrets.get(etcdSecretNames.operator) ?? '',
      },
    };
  },
  example: 'etcdctl member list',
  served: { port: 2379, authority: etcdSecretNames.clientAuthority },
};

const rotation: Rotation = {
  ...etcdService.renewal,
  write: async (secrets, step, { description: { nodes }, now, operators }) =>
    etcdService.renewal.write(secrets, step, { nodes, now, operators: await operators?.() }),
  isOffline: true,
};

const provisioning: Provisioning = {
  loginUser: etcdService.loginUser,
  diagnostics: [etcdDiagnostics],
  peerPorts: etcdService.peerPorts.map((port) => ({ name: 'peers', port, protocol: 'tcp' })),
  clientPorts: etcdClientPorts,
  // At boot an instance calls only SSM. It needs no EC2 call, because its tags list the members.
  awsCalls: ['ssm'],
  instanceTags: ({ nodes }) => etcdService.instanceTags(nodes),
  ensureSecrets: async (secrets, { nodes }, now, restricted) => {
    if (restricted === undefined) await etcdService.ensureSecrets(secrets, nodes, now);
    else {
      const stores = { nodes: secrets, operators: restricted.operators };
      const login = restricted.access === 'tokens' ? 'wanted' : 'not-wanted';
      await etcdService.ensureSecretsAndAuthority(stores, { nodes, login }, now);
    }
  },
  operatorSecrets: etcdService.operatorSecrets,
  operatorOnlySecrets: etcdService.operatorOnlySecrets,
  logins: etcdLogins,
  limits: etcdQuota,
  certificates: createCertificateSupport(rotation, ['etcd']),
  inspectCommand: {
    // The command runs in a root shell, because only root can read the key files and expand the wildcards in their names.
    anonymous: `sudo sh -c "${etcdService.byHand}"`,
    // A node has no password, and the metrics port needs none.
    authenticated: 'curl -sS http://127.0.0.1:2381/health',
  },
};

/** etcd, on images whose members authenticate peers and clients by certificate. */
export const etcd: ServiceDefinition = {
  contractVersion: 1,
  name: etcdService.name,
  rules: () => etcdService.rules(),
  driver: ({ connection, rules, snapshots, snapshotKey }) =>
    etcdService.driver(rules, connection, snapshots, snapshotKey),
  findDataDamage,
  provisioning,
  adoption: etcdAdoption,
  rotations: { default: rotation },
  lostSettings: {
    rebuild:
      'A rebuilt member gets a new member ID, and does not keep peer URLs that were added with etcdctl member update.',
    restore:
      'Members get new member IDs, and do not keep peer URLs that were added with etcdctl member update.',
  },
  rebuild: etcdRebuild,
  resize: etcdResize,
  access: accessToEtcd,
  backup: etcdBackup,
  client,
  workload: async () => (await import('../workload/index.js')).workload,
  keyValue: async (connection, node) => {
    const member = await connectToEtcd(connection, node);
    return {
      write: async (key, value, limits) => {
        await member.writeKey({ key, value }, limits);
      },
      delete: (key, limits) => member.deleteKey(key, limits),
      missing: async (values) => {
        const missing: string[] = [];
        // Parallel reads would each open a connection, and spend their deadlines waiting for the others' handshakes.
        for (const [key, value] of values) {
          // A linearizable read would prove nothing about this member's own data.
          const { entries } = await member.readKey(key, 'serializable', { deadlineMs: readMs });
          if (!entries.some((entry) => Buffer.from(entry.value).toString('utf8') === value))
            missing.push(key);
        }
        return missing;
      },
    };
  },
};

export { etcd as service };
