import { join } from 'node:path';
import { consulCaller, consulMember, type InfraRelease, type ServiceReach } from '@moult/cli';
import { consulClient } from '@moult/consul-probe';
import { type LoadedDefinition, loadDefinition } from '@moult/image-builder';
import { infraV1 } from '@moult/infra-v1';
import { infraV2 } from '@moult/infra-v2';
import { infraV3 } from '@moult/infra-v3';
import { type ConnectConsul, consulQuorumProbe, consulTarget } from '@moult/consul-probe/workload';
import { workspace } from '../cloud/workspace.js';
import { keptTransport } from '@moult/member-probe/workload';
import { neverHealthy } from './never-healthy.js';
import { nextOf, withNext } from './next-version.js';
import { withOlderConsul } from '@moult/consul-images/older-image';
import { oneConnection } from '@moult/member-probe/workload';
import type { ClientsReach, RehearsedService } from '../rehearsed-service.js';
import { overTls } from '@moult/member-probe/workload';
import { issuedLogin, issueLogin, withLogin } from './with-login.js';

const definitionOf = (version: string): Promise<LoadedDefinition> =>
  withNext(version, (one) => loadDefinition(join(workspace, 'images/consul', one)));

/** Where the images let Consul's API listen: for who is on the machine, and by TLS for applications. */
const ports = { loopback: 8500, applications: 8501 } as const;

const connectOver =
  (reach: ServiceReach): ConnectConsul =>
  async (node) =>
    consulClient(keptTransport(node, await reach.forward(node, ports.loopback)), await consulCaller(reach));

/** A member that has just been proved answers at once (ms). */
const selfMs = 10_000;

/** Consul, from one release to the next. */
function consulBetween(from: InfraRelease, to: InfraRelease): RehearsedService {
  const unhealthy = `${to.image.version}-never-healthy`;
  return {
    name: 'consul',
    from,
    to,
    neverHealthy: { ...to, image: { name: 'consul', version: unhealthy } },
    definition: async (version) =>
      version === unhealthy
        ? neverHealthy(await definitionOf(to.image.version), { unit: 'consul', version })
        : definitionOf(version),
    // Consul before 1.10 cannot hand leadership over: replacing the leader costs an election, one to two seconds where raft's
    // multiplier is 1, and more on a busy host.
    maxOutageMs: 5_000,
    target: (node, reach) => consulTarget(node, connectOver(reach)),
    quorumProbe: (node, reach) => consulQuorumProbe(node, connectOver(reach)),
    self: async (node, reach) => {
      const member = await consulMember(reach, node);
      const { nodeId, version } = await member.agentSelf({ deadlineMs: selfMs });
      return { nodeId, version };
    },
  };
}

/** Debian 11 to Debian 12 with the same Consul: the released images v1 and v2. */
export const consulOs: RehearsedService = consulBetween(infraV1, infraV2);

/** Debian 11 to Debian 12, and an older Consul to that of image v2. */
export const consul: RehearsedService = { ...consulOs, olderImage: withOlderConsul };

/** To the image that lets clients in over the network. */
export const consulV3: RehearsedService = consulBetween(infraV2, infraV3);

/**
 * The API by TLS with a token that opens keys of the rehearsal and nothing else. Everything goes over one connection to each server: with
 * one for each question under way, a server that is slow for a moment gets dozens of handshakes at once, and is slow because of them.
 */
const applicationOver =
  (reach: ClientsReach): ConnectConsul =>
  async (node) => {
    const { token = '', 'ca.pem': ca = '' } = await issuedLogin(reach);
    const { fromOutside } = reach;
    if (fromOutside === undefined) throw new Error('the clients have no machine');
    const connection = await fromOutside(node, ports.applications);
    const secured = await overTls(connection, { ca, servername: node, ALPNProtocols: ['h2'] });
    return consulClient(oneConnection(node, secured), { token });
  };

/** Servers that ask everybody for a token, from one image of a release to the next. */
export const consulTokens: RehearsedService = {
  ...consulBetween(
    withLogin(infraV3),
    withLogin({ ...infraV3, image: { ...infraV3.image, version: nextOf(infraV3.image.version) } }),
  ),
  listedAs: 'consul-tokens',
  admit: issueLogin,
  target: (node, reach) => consulTarget(node, applicationOver(reach)),
};
