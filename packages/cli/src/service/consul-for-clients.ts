import { type ClusterSecrets, gossipKeyName, newGossipKey } from '@moult/aws';
import type { ClientPort, ClusterDescription } from '@moult/cluster-stack';
import { consulAccess } from '@moult/consul-probe';
import { CommandFailed } from '@moult/service';
import { replaceAuthority } from './authority-replacement.js';
import { accessToConsul } from './consul-access.js';
import { consulAgentPorts, consulService } from './consul-service.js';
import { rpcTls } from './rpc-tls.js';
import { certificatesFrom } from './server-certificates.js';
import type { OperatorsPart, Service } from './service.js';
import { withTokens } from './token-renewal.js';

const { authority, mode, rpcTls: rpcTlsName, agent, first } = consulAccess.secretNames.servers;

/** What a server is told to read; `https` is the certificate of its own. */
const told = [gossipKeyName, mode, rpcTlsName, agent, first, authority, 'https'].join(',');

/** What applications need: the API and gRPC by TLS, and what client agents need. */
export const consulClientPorts: readonly ClientPort[] = [
  ...consulAgentPorts,
  { name: 'https', port: 8501, protocol: 'tcp' },
  { name: 'grpc', port: 8503, protocol: 'tcp' },
];

/** Consul on images that let clients in over the network: by TLS, and with tokens where the cluster was created so. */
export const consulForClients: Service = {
  ...consulService,
  instanceTags: (description) => ({ ...consulService.instanceTags(description), 'moult:secrets': told }),
  ensureSecrets: async (secrets, description, now, part) => {
    if (part === undefined) await refuseUnfinished(secrets, description);
    else {
      const isNew = !(await secrets.list()).includes(gossipKeyName);
      const wanted = {
        servers: description.nodes,
        mode: isNew && part.access === 'tokens' ? 'deny' : 'off',
        machines: part.machines ?? 'running',
      } as const;
      const stores = { servers: secrets, operators: part.operators } satisfies Stores;
      await consulAccess.ensureSecrets(stores, wanted, certificatesFrom(now, description.environment));
    }
    await secrets.ensure(gossipKeyName, newGossipKey);
  },
  letsEverybodyIn: async (secrets, operators) => {
    // Rejects when that is lost: found here, nothing has been changed yet.
    await consulAccess.readMode(secrets, operators);
    return false;
  },
  callsWithoutTls: () => Promise.resolve(false),
  ...(consulService.renewal === undefined ? {} : { renewal: withTokens(consulService.renewal) }),
  rpcTls,
  authority: replaceAuthority(),
  access: accessToConsul,
  ...(consulService.client === undefined
    ? {}
    : { client: { ...consulService.client, served: { port: 8501, authority } } }),
};

interface Stores {
  readonly servers: ClusterSecrets;
  readonly operators: OperatorsPart['operators'];
}

/** Who may not read what only operators may, can use what is there, and can make nothing. */
async function refuseUnfinished(secrets: ClusterSecrets, { nodes }: ClusterDescription): Promise<void> {
  const present = await secrets.list();
  const missing = consulAccess
    .secretsOf(nodes.map(({ name }) => name))
    .filter((one) => !present.includes(one));
  if (missing.length === 0) return;
  throw CommandFailed.of(
    'secrets-access-denied',
    1,
    `You may not write below ${secrets.path}-access, where the authority for ${missing.join(', ')} is kept.`,
  );
}
