import type { ClusterLayout } from '@moult/service';
import { databasePort } from '../client/member.js';

/** An issued login. None of its parts has a character that a URL must escape. */
export interface DatabaseLogin {
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

/** Without the timeouts, a client waits minutes for a terminated instance. */
export const libpqOptions =
  'target_session_attrs=read-write&sslmode=verify-ca&sslrootcert=ca.pem&connect_timeout=3&keepalives_idle=5&keepalives_interval=2&keepalives_count=3&tcp_user_timeout=11000';

const verifiedName = 'sslmode=verify-full&sslrootcert=ca.pem';

/**
 * The driver ignores libpq's `target_session_attrs`, and would connect to a standby. By default it skips a former standby for ten seconds
 * after a switchover. https://jdbc.postgresql.org/documentation/use/
 */
const jdbcOptions = `targetServerType=primary&${verifiedName}&hostRecheckSeconds=1&connectTimeout=3&tcpKeepAlive=true`;

/** The members' `HOST:PORT`. Pure. */
export function listAddresses(nodes: ClusterLayout['nodes']): readonly string[] {
  return nodes.map(({ serviceAddress }) => `${serviceAddress}:${String(databasePort)}`);
}

/** A login's connection strings by file name. `proxy-uri` has one host, the first of the certificates' further names. Pure. */
export function buildConnectionStrings(
  { user, password, database }: DatabaseLogin,
  nodes: ClusterLayout['nodes'],
): Readonly<Record<string, string>> {
  const members = `${listAddresses(nodes).join(',')}/${database}`;
  const proxy = nodes[0]?.certificateNames?.[0];
  return {
    uri: `postgresql://${user}:${password}@${members}?${libpqOptions}`,
    'jdbc-url': `jdbc:postgresql://${members}?user=${user}&password=${password}&${jdbcOptions}`,
    ...(proxy !== undefined && {
      'proxy-uri': `postgresql://${user}:${password}@${proxy}:${String(databasePort)}/${database}?${verifiedName}`,
    }),
  };
}
