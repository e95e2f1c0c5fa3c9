import {
  http2Transport,
  keepAliveTransport,
  OpenStreams,
  requireResult,
  startTls,
} from '@moult/member-probe/internal/workload';
import {
  type AdoptedWorkload,
  buildSmallWrite,
  type ClusterConnection,
  type KvTarget,
  type LoadWriter,
  smallWrites,
  type Workload,
  type WorkloadConnection,
} from '@moult/service';
import { consulClient } from '../client/client.js';
import { apiPort, readOperatorToken, connectToConsul } from '../access/consul-api.js';
import { startAgent } from './client-agent.js';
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
 * Connects to a server with an application's credentials, over one persistent connection. With a connection per request, a server
 * that is briefly slow would get dozens of TLS handshakes and stay slow.
 */
function createApplicationTarget(
  node: string,
  { credentials, dial }: NonNullable<WorkloadConnection['application']>,
): KvTarget {
  const { token = '', 'ca.pem': ca = '' } = credentials;
  const streams = new OpenStreams();
  const connect: ConnectConsul = async () => {
    const stream = await streams.open(() => dial(node, applicationPort));
    const tls = { ca, servername: node, ALPNProtocols: ['h2'] };
    return consulClient(http2Transport(node, await startTls(stream, tls)), { token });
  };
  return {
    ...consulTarget(node, connect),
    // A server accepts only 200 connections from one address.
    close: () => streams.close(),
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
  accessPrefix: 'rehearsal/',
  target: (node, connection) =>
    connection.application === undefined
      ? consulTarget(node, asOperator(connection))
      : createApplicationTarget(node, connection.application),
  startAgent,
  quorumProbe: (node, connection) => consulQuorumProbe(node, asOperator(connection)),
  identify: async (node, connection, limits) => {
    const { nodeId, version } = await (await connectToConsul(connection, node)).agentSelf(limits);
    return { nodeId, version };
  },
};

/** The clients of `--verify-writes`. */
export const adoptedWorkload: AdoptedWorkload = {
  hasCompareAndSet: true,
  target: (node, connection) => consulTarget(node, () => connectToConsul(connection, node)),
};
