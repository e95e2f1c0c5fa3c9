import {
  type ClientPort,
  type ClusterLayout,
  CommandFailed,
  type Provisioning,
  type SecretStore,
  type ServiceDefinition,
} from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { replaceAuthority } from './authority-replacement.js';
import { accessToConsul } from './consul-access.js';
import {
  consulAgentPorts,
  consulCommandLine,
  consulLoopback,
  loopbackProvisioning,
} from './consul-service.js';
import { gossipKeyName, newGossipKey } from './gossip-key.js';
import { gossipRotation } from './gossip-rotation.js';
import { consulLogins } from './logins.js';
import { meshCaConstraints, meshCaRotation } from './mesh-ca.js';
import { consulResize } from './resize.js';
import { rpcTls } from './rpc-tls.js';
import { certificatesFrom, renewServerCertificates } from './server-certificates.js';
import { formatConsulCommand } from './server-commands.js';
import { withTokens } from './token-renewal.js';

const { authority, mode, rpcTls: rpcTlsName, agent, first } = consulAccess.secretNames.servers;

/** The secrets that a server reads when it boots; `https` stands for its own certificate. */
const bootSecrets = [gossipKeyName, mode, rpcTlsName, agent, first, authority, 'https'].join(',');

/** The secret that keeps applications from registering services and checks with a server. An older cluster lacks it, and allows that. */
const registration = { name: 'server-registration', value: 'deny' };

/** The ports of applications: the API and gRPC with TLS, and those of client agents. */
export const consulClientPorts: readonly ClientPort[] = [
  ...consulAgentPorts,
  { name: 'https', port: 8501, protocol: 'tcp' },
  { name: 'grpc', port: 8503, protocol: 'tcp' },
];

/** Provisioning for images with TLS and ACLs. */
export const networkProvisioning: Provisioning = {
  ...loopbackProvisioning,
  clientPorts: consulClientPorts,
  instanceTags: (cluster) => ({
    ...loopbackProvisioning.instanceTags(cluster),
    'moult:secrets': bootSecrets,
  }),
  ensureSecrets: async (secrets, cluster, now, restricted) => {
    if (restricted === undefined) await requireAllSecrets(secrets, cluster);
    else {
      const isNew = !(await secrets.list()).includes(gossipKeyName);
      if (isNew) await secrets.ensure(registration.name, () => registration.value);
      const wanted = {
        servers: cluster.nodes,
        mode: isNew && restricted.access === 'tokens' ? 'deny' : 'off',
        machines: restricted.machines ?? 'running',
      } as const;
      const stores = { servers: secrets, operators: restricted.operators };
      await consulAccess.ensureSecrets(stores, wanted, certificatesFrom(now, cluster.environment));
    }
    await secrets.ensure(gossipKeyName, newGossipKey);
  },
  logins: consulLogins,
  protections: [
    {
      test: `[ -s /run/consul/secrets/${registration.name} ]`,
      risk: 'an application can register a health check, and so make the server send any HTTP request',
      condition: 'If applications register only with their own agents',
      secret: registration,
    },
  ],
  dataProtections: [meshCaConstraints],
  inspectCommand: { anonymous: formatConsulCommand('members') },
  certificates: {
    isCertificate: (name) => name.startsWith('https-'),
    reissue: renewServerCertificates,
    units: ['consul'],
  },
  missingFeatures: async (secrets, operators) => {
    // Read the ACL mode first. If that secret is lost, the call rejects before anything has been changed.
    await consulAccess.readMode(secrets, operators);
    return [];
  },
};

/** Consul on images that serve clients on the network, with TLS, and with ACLs if the cluster was created with them. */
export const consul: ServiceDefinition = {
  ...consulLoopback,
  provisioning: networkProvisioning,
  rotations: {
    default: withTokens(gossipRotation),
    rpc: rpcTls,
    authority: replaceAuthority(),
    mesh: meshCaRotation,
  },
  resize: consulResize,
  access: accessToConsul,
  client: { ...consulCommandLine, served: { port: 8501, authority } },
};

/**
 * Rejects unless all of the servers' secrets exist. A caller without access to the CA's key can use existing secrets, but cannot create
 * any.
 */
async function requireAllSecrets(secrets: SecretStore, { nodes }: ClusterLayout): Promise<void> {
  const present = await secrets.list();
  const missing = consulAccess
    .secretsOf(nodes.map(({ name }) => name))
    .filter((one) => !present.includes(one));
  if (missing.length === 0) return;
  throw CommandFailed.of(
    'secrets-access-denied',
    1,
    `You may not write below ${secrets.path}-access, where the CA for ${missing.join(', ')} is stored.`,
  );
}
