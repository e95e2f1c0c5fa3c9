import {
  http2Transport,
  keepAliveTransport,
  requireResult,
  startTls,
} from '@moult/member-probe/internal/workload';
import {
  buildSmallWrite,
  type ClusterConnection,
  type LoadWriter,
  smallWrites,
  type Workload,
  type WorkloadConnection,
} from '@moult/service';
import { consulClient } from '../client/client.js';
import { apiPort, readOperatorToken, connectToConsul } from '../access/consul-api.js';
import { type ConnectConsul, consulQuorumProbe, consulTarget } from './traffic.js';

/** The port of the API for applications, with TLS. */
const applicationPort = 8501;

function asOperator(connection: ClusterConnection): ConnectConsul {
  return async (node) =>
    consulClient(
      keepAliveTransport(node, await connection.forward(node, apiPort)),
      await readOperatorToken(connection),
    );
}

/**
 * Connects to the servers with an application's credentials, over one persistent connection each. With a connection per request, a server
 * that is briefly slow would get dozens of TLS handshakes and stay slow.
 */
function asApplication({ credentials, dial }: NonNullable<WorkloadConnection['application']>): ConnectConsul {
  const { token = '', 'ca.pem': ca = '' } = credentials;
  return async (node) => {
    const tls = { ca, servername: node, ALPNProtocols: ['h2'] };
    return consulClient(http2Transport(node, await startTls(await dial(node, applicationPort), tls)), {
      token,
    });
  };
}

function createLoadWriter(node: string, connection: ClusterConnection): LoadWriter {
  const target = consulTarget(node, asOperator(connection));
  return (batch, signal) => {
    const { key, value } = buildSmallWrite(batch);
    return requireResult(target.put(key, value, signal));
  };
}

/** The rehearsal workload of Consul. */
export const workload: Workload = {
  // Consul before 1.10 cannot transfer leadership, so replacing the leader costs an election: one to two seconds with a Raft multiplier
  // of 1, and more on a busy host.
  maxOutageMs: 5_000,
  heavyLoad: {
    ...smallWrites,
    // Each pending write has a connection of its own, and Consul accepts 200 from one address, which Moult's requests share.
    concurrency: 48,
    open: (connection) => Promise.resolve(connection.nodes.map((node) => createLoadWriter(node, connection))),
  },
  target: (node, connection) =>
    consulTarget(
      node,
      connection.application === undefined ? asOperator(connection) : asApplication(connection.application),
    ),
  quorumProbe: (node, connection) => consulQuorumProbe(node, asOperator(connection)),
  identify: async (node, connection, limits) => {
    const { nodeId, version } = await (await connectToConsul(connection, node)).agentSelf(limits);
    return { nodeId, version };
  },
};
