import { basename } from 'node:path';
import { createExpirySupport, createServerRotation } from '@moult/member-probe/internal/certificates';
import type { DataProtection, Port, Provisioning, Rebuild, ServiceDefinition } from '@moult/service';
import type { Creation } from '../format/creation.js';
import type { LoadedDescription } from '../format/load.js';
import { listUsedSecrets } from '../format/placeholders.js';
import { buildAccess, buildClient } from './applications.js';
import { buildBackup } from './backup.js';
import { buildDiagnostics } from './diagnostics.js';
import { buildRebuild } from './rebuild.js';
import { createSecretGenerator, listSecrets } from './secrets.js';

type Capabilities = Pick<
  ServiceDefinition,
  'access' | 'backup' | 'client' | 'provisioning' | 'rebuild' | 'rotations' | 'whyMissing'
>;

/** Builds the capabilities that a description's key `create` gives to its service. */
export function buildCreationCapabilities(
  { name, path, description }: LoadedDescription,
  listOnlyCopies: NonNullable<Rebuild['listOnlyCopies']>,
  dataProtections: readonly DataProtection[],
): Capabilities {
  const { create, server } = description;
  const file = basename(path);
  if (create === undefined) return { whyMissing: { provisioning: `${file} has no key "create"` } };
  const { certificates, rejoin, backup, ports } = create;
  const [clientPort] = ports.clients ?? [];
  const rotation = certificates === true ? createServerRotation(name) : undefined;
  return {
    provisioning: {
      ...buildProvisioning(name, create),
      dataProtections,
      warnings: listWarnings(file, create, listUsedSecrets(description)),
      ...(rotation !== undefined && { certificates: createExpirySupport(rotation, name) }),
    },
    access: buildAccess(name, create),
    ...(clientPort !== undefined && { client: buildClient(create, clientPort) }),
    ...(rotation !== undefined && { rotations: { default: rotation } }),
    ...(rejoin !== undefined && { rebuild: buildRebuild(name, rejoin, listOnlyCopies) }),
    ...(backup !== undefined && { backup: buildBackup(name, create, server.openFile) }),
    whyMissing: {
      backup: `${file} does not say that one volume holds all data (create.backup)`,
      client: `${file} lists no port under create.ports.clients`,
      rebuild: `${file} does not say how an emptied member rejoins (create.rejoin)`,
      resize: 'A described service keeps the nodes that it was created with',
      rotations: `${file} asks for no certificates (create.certificates)`,
    },
  };
}

function buildProvisioning(name: string, create: Creation): Provisioning {
  const { peers, clients = [] } = create.ports;
  return {
    loginUser: 'admin',
    diagnostics: [buildDiagnostics(name, create.log)],
    peerPorts: toPorts('peers', peers),
    ...(clients.length > 0 && { clientPorts: toPorts('client', clients) }),
    ...(create.allNodesVote === true && { allNodesVote: true }),
    awsCalls: ['ssm'],
    instanceTags: ({ nodes }) => ({
      'moult:peers': nodes.map(({ serviceAddress }) => serviceAddress).join(','),
    }),
    ensureSecrets: createSecretGenerator(name, create),
    ...listSecrets(create),
    inspectCommand: { anonymous: `sudo journalctl -u ${name} -n 50` },
  };
}

function toPorts(prefix: string, ports: readonly number[]): readonly Port[] {
  return [...new Set(ports)].map((port) => ({ name: `${prefix}-${String(port)}`, port, protocol: 'tcp' }));
}

function listWarnings(file: string, create: Creation, usedSecrets: readonly string[]): readonly string[] {
  const { certificates, rejoin, backup, secrets = [] } = create;
  return [
    // This is no error, because the description may need the secret only for adopted clusters.
    ...usedSecrets
      .filter((name) => !secrets.includes(name))
      .map(
        (name) => `Calls are sent without {secret.${name}}: ${file} does not list it under create.secrets.`,
      ),
    ...(certificates === true ? [] : [`Traffic is unencrypted: ${file} asks for no certificates.`]),
    ...(rejoin === undefined
      ? [`A member that loses its data cannot be rebuilt: ${file} has no create.rejoin.`]
      : []),
    ...(backup === undefined
      ? [`Moult cannot back up this cluster, so use the service's own tools: ${file} has no create.backup.`]
      : []),
  ];
}
