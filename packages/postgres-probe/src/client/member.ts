import { etcdSecretNames } from '@moult/etcd-probe/internal';
import { httpTransport } from '@moult/member-probe';
import { memberDeadlineMs, readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { resolveAdoptedDatabase, connectToAdoptedMember } from './adopted-member.js';
import { postgresClient, type PostgresClient } from './client.js';
import type { PatroniAccess } from './patroni.js';
import type { DatabaseAccess } from './session.js';

/** The port of PostgreSQL on the images. */
export const databasePort = 5432;

/** The port of Patroni's REST API on the images. */
export const patroniPort = 8008;

/**
 * The names of the password secrets that the PostgreSQL image expects. Its certificates are stored under the same secret names as in an
 * etcd cluster.
 */
export const passwordNames = {
  superuser: 'superuser-password',
  replication: 'replication-password',
  /** The password of Patroni's REST API. */
  api: 'api-password',
} as const;

/** How the superuser connects to a node's PostgreSQL. */
export async function resolveDatabaseAccess(reach: ClusterConnection, node: string): Promise<DatabaseAccess> {
  if (reach.adopted !== undefined) return resolveAdoptedDatabase(reach, node);
  return {
    host: node,
    port: databasePort,
    user: 'postgres',
    password: await readSecret(reach, passwordNames.superuser),
    database: 'postgres',
    // A database's owner could otherwise end every session before its first statement.
    options: '-c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0',
    tls: { ca: await readSecret(reach, etcdSecretNames.clientAuthority) },
    dial: await reach.forward(node, databasePort),
  };
}

/** A client of a node's PostgreSQL and Patroni. On Moult's images, both must have a certificate with the node's name. */
export async function connectToPostgres(reach: ClusterConnection, node: string): Promise<PostgresClient> {
  if (reach.adopted !== undefined) return connectToAdoptedMember(reach, node);
  const [database, patroni] = await Promise.all([
    resolveDatabaseAccess(reach, node),
    openPatroni(reach, node),
  ]);
  return postgresClient({ database, deadlineMs: patroni.deadlineMs, patroni });
}

/** Opens the way to Patroni on a node of a cluster that Moult created. */
export async function openPatroni(reach: ClusterConnection, node: string): Promise<PatroniAccess> {
  const tls = { ca: await readSecret(reach, etcdSecretNames.clientAuthority) };
  const api = await reach.forward(node, patroniPort);
  return {
    deadlineMs: memberDeadlineMs(reach),
    transport: httpTransport(
      { scheme: 'https', host: node, port: patroniPort },
      { tls, dial: api, label: node },
    ),
    login: { name: 'operator', password: await readSecret(reach, passwordNames.api) },
  };
}
