import type { Transport } from '@moult/member-probe/internal';
import { http2Transport, OpenStreams, startTls } from '@moult/member-probe/internal/workload';
import {
  type AdoptedWorkload,
  type ClusterConnection,
  type KvTarget,
  smallWrites,
  type Workload,
  type WorkloadConnection,
} from '@moult/service';
import { clientPort, connectToEtcd } from '../access/reach.js';
import { type EtcdClient, etcdClient } from '../client/client.js';
import { createLazyLogin } from '../client/lazy-login.js';
import type { Login } from '../client/login.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { credentialsOf } from '../secrets/passwords.js';
import { etcdKeys } from './grpc-keys.js';
import { createLoadWriter } from './load-writer.js';
import { type ConnectEtcd, type EtcdKeys, etcdQuorumProbe, etcdTarget } from './traffic.js';

/**
 * Connects to the members as the operator. Each client logs in on its own, so that a member that is down cannot delay the clients of the
 * others.
 */
function asOperator<Client>(
  connection: ClusterConnection,
  createClient: (transport: Transport, login: Login) => Client,
): ConnectEtcd<Client> {
  const login = createLazyLogin(async () => {
    const secrets = await connection.operatorOnly?.();
    return secrets === undefined ? null : credentialsOf('root', secrets);
  });
  return async (node) => {
    const secrets = await connection.secrets();
    const own = secrets.get(etcdSecretNames.operator) ?? '';
    const ca = secrets.get(etcdSecretNames.clientAuthority) ?? '';
    const tls = { ca, cert: own, key: own, servername: node, ALPNProtocols: ['h2'] };
    const dial = await connection.forward(node, clientPort);
    return createClient(http2Transport(node, await startTls(await dial(), tls)), login);
  };
}

function createGatewayClient(transport: Transport, login: Login): EtcdClient {
  const grpc = (): Promise<never> => Promise.reject(new Error('this client uses only the JSON gateway'));
  return etcdClient({ ...transport, grpc }, { login });
}

/** Uses gRPC with a client certificate over one connection per member, as etcd's own clients do. */
function asApplication({
  credentials,
  dial,
}: NonNullable<WorkloadConnection['application']>): ConnectEtcd<EtcdKeys> {
  const { 'ca.pem': ca = '', 'cert.pem': cert = '', 'key.pem': key = '' } = credentials;
  return async (node) => {
    const tls = { ca, cert, key, servername: node, ALPNProtocols: ['h2'] };
    return etcdKeys(http2Transport(node, await startTls(await dial(node, clientPort), tls)));
  };
}

function createTarget(node: string, connection: WorkloadConnection): KvTarget {
  const { application } = connection;
  if (application === undefined) return etcdTarget(node, asOperator(connection, createGatewayClient));
  const streams = new OpenStreams();
  const dial: typeof application.dial = (to, port) => streams.open(() => application.dial(to, port));
  return {
    ...etcdTarget(node, asApplication({ ...application, dial })),
    close: () => streams.close(),
  };
}

/** The rehearsal workload of etcd. */
export const workload: Workload = {
  // The longest downtime that a rehearsal accepts. etcd transfers leadership without an election, so this is only a margin for a busy host.
  maxOutageMs: 1_000,
  heavyLoad: {
    ...smallWrites,
    open: (connection) =>
      Promise.resolve(
        connection.nodes.map((node) => createLoadWriter(node, asOperator(connection, etcdKeys))),
      ),
  },
  accessPrefix: 'rehearsal/',
  target: createTarget,
  quorumProbe: (node, connection) => etcdQuorumProbe(node, asOperator(connection, createGatewayClient)),
  identify: async (node, connection, limits) => {
    const { memberId, version } = await (await connectToEtcd(connection, node)).status(limits);
    return { nodeId: memberId, version };
  },
};

/** The clients of `--verify-writes`. */
export const adoptedWorkload: AdoptedWorkload = {
  hasCompareAndSet: true,
  target: (node, connection) => etcdTarget(node, () => connectToEtcd(connection, node)),
};
