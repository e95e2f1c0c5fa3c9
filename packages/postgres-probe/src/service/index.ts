import { randomBytes } from 'node:crypto';
import { tmpdir } from 'node:os';
import { createCertificateSupport, etcdSecretNames, etcdService as etcd } from '@moult/etcd-probe/internal';
import type { ClientSupport, Provisioning, ServiceDefinition } from '@moult/service';
import { withLocalEtcd } from '../adopted/local-etcd.js';
import { databasePort, passwordNames, patroniPort, connectToPostgres } from '../client/member.js';
import { postgresDriver } from '../driver/driver.js';
import { postgresRules } from '../driver/rules.js';
import { formatPatronictl } from '../health/printed-commands.js';
import { clusterSettings } from '../settings/cluster-settings.js';
import { overrides } from '../settings/overrides.js';
import { openSlotCopies } from '../slots/slot-copies.js';
import { SlotKeeper } from '../slots/slot-keeper.js';
import { access } from './access.js';
import { postgresAdoption } from './adoption.js';
import { postgresBackup } from './backup.js';
import { postgresClientPorts } from './client-ports.js';
import { libpqOptions } from './connection-strings.js';
import { diagnostics, lockServerDiagnostics } from './diagnostics.js';
import { logins } from './logins.js';
import { passwords } from './passwords.js';
import { postgresRenewal } from './postgres-renewal.js';
import { rebuild, resize } from './resize.js';

const newPassword = (): string => randomBytes(24).toString('base64url');

/** `psql` gets the addresses of all members and picks the primary. */
const client: ClientSupport = {
  port: databasePort,
  addresses: 'each',
  settings: (addresses, secrets) => {
    const parts = addresses.map((address) => address.split(':'));
    return {
      variables: {
        PGHOST: parts.map(([host]) => host).join(','),
        PGPORT: parts.map(([, port]) => port).join(','),
        PGTARGETSESSIONATTRS: 'read-write',
        PGUSER: 'postgres',
        PGDATABASE: 'postgres',
        PGPASSWORD: { file: 'password', as: 'text' },
        PGSSLMODE: 'verify-ca',
        PGSSLROOTCERT: { file: 'ca.pem', as: 'path' },
      },
      files: {
        password: secrets.get(passwordNames.superuser) ?? '',
        'ca.pem': secrets.get(etcdSecretNames.clientAuthority) ?? '',
      },
    };
  },
  example: 'psql',
  served: {
    port: databasePort,
    authority: etcdSecretNames.clientAuthority,
    buildConnectionString: (addresses) => `postgresql://${addresses.join(',')}/?${libpqOptions}`,
  },
};

const provisioning: Provisioning = {
  convertsWithStandby: true,
  loginUser: 'admin',
  diagnostics: [diagnostics, lockServerDiagnostics],
  peerPorts: [
    { name: 'etcd', port: 2379, protocol: 'tcp' },
    { name: 'etcd-peers', port: 2380, protocol: 'tcp' },
    { name: 'postgres', port: databasePort, protocol: 'tcp' },
    { name: 'patroni', port: patroniPort, protocol: 'tcp' },
  ],
  clientPorts: postgresClientPorts,
  awsCalls: ['ssm'],
  instanceTags: ({ nodes }) => etcd.instanceTags(nodes),
  ensureSecrets: async (secrets, { nodes }, now, restricted) => {
    const keys = { nodes: secrets, operators: restricted?.operators };
    // Safety rule: a lost password is never regenerated, because the database has the old one.
    const beside = { names: Object.values(passwordNames), make: newPassword, keys };
    await etcd.ensureSecrets(secrets, nodes, now, beside);
  },
  operatorSecrets: [...etcd.operatorSecrets, passwordNames.superuser, passwordNames.api],
  clusterSettings,
  passwords,
  logins,
  certificates: createCertificateSupport(postgresRenewal, ['etcd', 'postgres']),
  inspectCommand: { anonymous: formatPatronictl('created', 'list') },
};

/** PostgreSQL under Patroni, with an etcd for the leader lock on the same nodes. */
export const postgres: ServiceDefinition = {
  contractVersion: 1,
  name: 'postgres',
  roleNames: { leader: 'primary', follower: 'standby' },
  rules: () => postgresRules,
  driver: ({ connection, rules, acceptsLoss }) => {
    const options = {
      rules,
      nodes: connection.nodes,
      connect: (node: string) => connectToPostgres(connection, node),
      now: connection.now,
      timing: connection,
      slotKeeper: new SlotKeeper({ copies: openSlotCopies(connection), now: connection.now, acceptsLoss }),
    };
    if (connection.adopted !== undefined)
      return withLocalEtcd(postgresDriver({ ...options, adopted: true }), connection);
    // The etcd driver only observes here and takes no snapshots, so nothing is written to its snapshot folder.
    return postgresDriver({ ...options, vote: etcd.companionDriver(etcd.rules(), connection, tmpdir()) });
  },
  adoption: postgresAdoption,
  provisioning,
  overrides,
  lostSettings: {
    rebuild:
      "A rebuilt member gets the primary's ALTER SYSTEM settings in place of its own, and does not keep Patroni tags that were set by hand, such as nofailover and nosync.",
    resize: "A new member copies the primary's ALTER SYSTEM settings, and no Patroni tags.",
    restore:
      'Every member gets the ALTER SYSTEM settings of the restored data in place of its own. Patroni tags that were set by hand, such as nofailover and nosync, are not kept. Logical replication slots lose their positions, so their consumers need a new snapshot.',
  },
  rebuild,
  resize,
  backup: postgresBackup,
  rotations: { default: postgresRenewal },
  access,
  client,
  workload: async () => (await import('../workload/index.js')).workload,
  keyValue: async (connection, node) => {
    const member = await connectToPostgres(connection, node);
    return {
      write: async (key, value, limits) => {
        await member.writeKey({ key, value }, limits);
      },
      delete: (key, limits) => member.deleteKey(key, limits),
      missing: async (values) => {
        const found = new Map((await member.readKeys('')).map(({ key, value }) => [key, value]));
        return [...values].filter(([key, value]) => found.get(key) !== value).map(([key]) => key);
      },
    };
  },
};

export { postgres as service };
