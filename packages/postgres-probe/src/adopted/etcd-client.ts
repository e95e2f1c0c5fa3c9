import { readFile } from 'node:fs/promises';
import { etcdClient, httpTransport } from '@moult/etcd-probe';
import { type EtcdClient, newLogin, type Tls } from '@moult/etcd-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { type ClusterConnection, CommandFailed } from '@moult/service';
import { tlsInTunnel } from '../client/tunnel-tls.js';

/**
 * Patroni's own environment variables for etcd, by their names in `connection.secrets()`. Those for the CA, certificate and key hold file
 * paths.
 */
export const etcdVariables = {
  etcdCa: 'PATRONI_ETCD3_CACERT',
  etcdCert: 'PATRONI_ETCD3_CERT',
  etcdKey: 'PATRONI_ETCD3_KEY',
  etcdUser: 'PATRONI_ETCD3_USERNAME',
  etcdPassword: 'PATRONI_ETCD3_PASSWORD',
} as const;

/** The loopback port of a node's etcd member. */
export const etcdPort = 2379;

/**
 * Returns a factory of clients for the nodes' etcd members. They use TLS if a CA is given, and share one login.
 * @throws {CommandFailed} (1) if a certificate file cannot be read.
 */
export async function createLocalEtcdClients(
  connection: ClusterConnection,
): Promise<(node: string) => EtcdClient> {
  const secrets = await connection.secrets();
  const tls = await readTls(secrets);
  const [name, password = ''] = [secrets.get('etcdUser'), secrets.get('etcdPassword')];
  const options = name === undefined ? {} : { login: newLogin({ name, password }) };
  return (node) => {
    const dial = async () => {
      const tunnel = await (await connection.forward(node, etcdPort))();
      return tls === undefined ? tunnel : tlsInTunnel(tunnel, tls);
    };
    // The scheme is `http` because `dial` adds TLS.
    const address = { scheme: 'http', host: '127.0.0.1', port: etcdPort } as const;
    return etcdClient(httpTransport(address, { dial, label: node }), options);
  };
}

async function readTls(secrets: ReadonlyMap<string, string>): Promise<Tls | undefined> {
  const read = async (name: keyof typeof etcdVariables): Promise<string | undefined> => {
    const path = secrets.get(name);
    try {
      return path === undefined ? undefined : await readFile(path, 'utf8');
    } catch (error) {
      // Show only the error's code and not the path, because the user may have put the private key itself in the variable.
      const because = error instanceof Error && 'code' in error ? String(error.code) : errorMessage(error);
      throw CommandFailed.of(
        'invalid-input',
        1,
        `${etcdVariables[name]}: the file cannot be read (${because}).`,
      );
    }
  };
  const [ca, cert, key] = await Promise.all([read('etcdCa'), read('etcdCert'), read('etcdKey')]);
  if (ca === undefined) return undefined;
  // As in Patroni, the key may be part of the certificate's file.
  return cert === undefined ? { ca } : { ca, cert, key: key ?? cert };
}
