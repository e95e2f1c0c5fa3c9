import { join } from 'node:path';
import { etcdMember, type InfraRelease, type ServiceReach } from '@moult/cli';
import { etcdClient, etcdSecretNames, type Login, loginWhenAsked } from '@moult/etcd-probe';
import { type LoadedDefinition, loadDefinition } from '@moult/image-builder';
import { infraEtcdV1 } from '@moult/infra-etcd-v1';
import { infraEtcdV2 } from '@moult/infra-etcd-v2';
import { infraEtcdV3 } from '@moult/infra-etcd-v3';
import { workspace } from '../cloud/workspace.js';
import { type ConnectEtcd, etcdQuorumProbe, type EtcdKeys, etcdTarget } from '@moult/etcd-probe/workload';
import { etcdKeys } from '@moult/etcd-probe/workload';
import { neverHealthy } from './never-healthy.js';
import { nextOf, withNext } from './next-version.js';
import { oneConnection } from '@moult/member-probe/workload';
import type { ClientsReach, RehearsedService } from '../rehearsed-service.js';
import { overTls } from '@moult/member-probe/workload';
import { issuedLogin, issueLogin, withLogin } from './with-login.js';

const definitionOf = (version: string): Promise<LoadedDefinition> =>
  withNext(version, (one) => loadDefinition(join(workspace, 'images/etcd', one)));

/** Where the images let etcd listen to its clients. */
const port = 2379;

/** A member that has just been proved answers at once (ms). */
const selfMs = 10_000;

/** As the operator, over the loopback of a member's machine. */
const connectOver = (reach: ServiceReach): ConnectEtcd => {
  const login = operatorOf(reach);
  return async (node) => {
    const secrets = await reach.secrets();
    const own = secrets.get(etcdSecretNames.operator) ?? '';
    const ca = secrets.get(etcdSecretNames.clientAuthority) ?? '';
    const tls = { ca, cert: own, key: own, servername: node, ALPNProtocols: ['h2'] };
    const connection = await (await reach.forward(node, port))();
    const kept = oneConnection(node, await overTls(connection, tls));
    const grpc = (): Promise<never> => Promise.reject(new Error('clients here speak to the JSON gateway'));
    return etcdClient({ label: node, grpc, request: (asked) => kept.request(asked) }, { login });
  };
};

/** Where `create` keeps the password of `root`. */
const rootName = 'root-password';

function operatorOf(reach: ServiceReach): Login {
  return loginWhenAsked(async () => {
    const password = (await reach.operatorOnly?.())?.get(rootName);
    return password === undefined ? null : { name: 'root', password };
  });
}

/** etcd, from one release to the next. */
function etcdBetween(from: InfraRelease, to: InfraRelease): RehearsedService {
  const unhealthy = `${to.image.version}-never-healthy`;
  return {
    name: 'etcd',
    from,
    to,
    neverHealthy: { ...to, image: { name: 'etcd', version: unhealthy } },
    definition: async (version) =>
      version === unhealthy
        ? neverHealthy(await definitionOf(to.image.version), { unit: 'etcd', version })
        : definitionOf(version),
    // It hands leadership over, so nobody waits for an election; the rest is what a busy host takes.
    maxOutageMs: 1_000,
    target: (node, reach) => etcdTarget(node, connectOver(reach)),
    quorumProbe: (node, reach) => etcdQuorumProbe(node, connectOver(reach)),
    self: async (node, reach) => {
      const member = await etcdMember(reach, node);
      const { memberId, version } = await member.status({ deadlineMs: selfMs });
      return { nodeId: memberId, version };
    },
  };
}

/** 3.4.23 to 3.5.16 on the same operating system. */
export const etcd: RehearsedService = etcdBetween(infraEtcdV1, infraEtcdV2);

/** 3.5.16 to the newest 3.5. */
export const etcdV3: RehearsedService = etcdBetween(infraEtcdV2, infraEtcdV3);

/**
 * Over gRPC, with the certificate that opens keys of the rehearsal and nothing else. Everything goes over one connection to each member, as
 * etcd's own clients have it.
 */
const applicationOver =
  (reach: ClientsReach): ConnectEtcd<EtcdKeys> =>
  async (node) => {
    const { 'ca.pem': ca = '', 'cert.pem': cert = '', 'key.pem': key = '' } = await issuedLogin(reach);
    const { fromOutside } = reach;
    if (fromOutside === undefined) throw new Error('the clients have no machine');
    const tls = { ca, cert, key, servername: node, ALPNProtocols: ['h2'] };
    return etcdKeys(oneConnection(node, await overTls(await fromOutside(node, port), tls)));
  };

/** Members that ask everybody for a login, from one image of a release to the next. */
export const etcdLogin: RehearsedService = {
  ...etcdBetween(
    withLogin(infraEtcdV3),
    withLogin({
      ...infraEtcdV3,
      image: { ...infraEtcdV3.image, version: nextOf(infraEtcdV3.image.version) },
    }),
  ),
  listedAs: 'etcd-login',
  admit: issueLogin,
  target: (node, reach) => etcdTarget(node, applicationOver(reach)),
};
