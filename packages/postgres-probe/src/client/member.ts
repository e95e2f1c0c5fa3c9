import { etcdSecretNames } from '@moult/etcd-probe';
import { httpTransport } from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { postgresClient, type PostgresClient } from './client.js';

/** The port of PostgreSQL on the images. */
export const databasePort = 5432;

/** The port of Patroni's REST API on the images. */
export const patroniPort = 8008;

/** Names of the secrets that the image expects beside the certificates, which are those of its etcd. */
export const passwordNames = {
  superuser: 'superuser-password',
  replication: 'replication-password',
  /** Of Patroni's REST API. */
  api: 'api-password',
} as const;

/** A client of a node's PostgreSQL and Patroni. Both must have a certificate with the node's name. */
export async function postgresMember(reach: ClusterConnection, node: string): Promise<PostgresClient> {
  const secrets = await reach.secrets();
  const secret = (name: string): string => {
    const found = secrets.get(name);
    if (found === undefined) throw new Error(`the cluster's secret ${name} is absent`);
    return found;
  };
  const tls = { ca: secret(etcdSecretNames.clientAuthority) };
  const [database, api] = await Promise.all([
    reach.forward(node, databasePort),
    reach.forward(node, patroniPort),
  ]);
  return postgresClient({
    database: {
      host: node,
      port: databasePort,
      user: 'postgres',
      password: secret(passwordNames.superuser),
      database: 'postgres',
      dial: database,
      tls,
    },
    patroni: {
      transport: httpTransport(
        { scheme: 'https', host: node, port: patroniPort },
        { tls, dial: api, label: node },
      ),
      login: { name: 'operator', password: secret(passwordNames.api) },
    },
  });
}
