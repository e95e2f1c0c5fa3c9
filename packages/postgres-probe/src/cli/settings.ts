import { httpTransport } from '@moult/member-probe';
import {
  type Bad,
  bad,
  readPassword,
  readTls,
  type Tls,
  tlsOptions,
  type ProbeArguments,
} from '@moult/member-probe/internal';
import { postgresClient, type PostgresClient } from '../client/client.js';

/** The options that only this probe has. */
export const ownOptions: readonly (readonly [string, string])[] = [
  ['--postgres-port <port>', 'port of PostgreSQL on the same hosts; default: 5432'],
  ['--user <name>', 'PostgreSQL user; default: PGUSER, or postgres'],
  ['--password-file <path>', 'file with the password; default: PGPASSWORD'],
  ['--database <name>', 'database for the test writes of watch; default: postgres'],
  ...tlsOptions,
];

/** The variables that PostgreSQL's own programs read. */
export type Variables = Readonly<Partial<Record<'PGUSER' | 'PGPASSWORD', string>>>;

/** Creates a client for each address on the command line. It reads the named files but opens no connection. */
export async function connect(
  { addresses, options, timeoutMs }: ProbeArguments,
  variables: Variables,
): Promise<readonly PostgresClient[] | Bad> {
  const port = readPort(options['postgresPort'] ?? '5432');
  if (typeof port !== 'number') return port;
  const wrong = addresses.find(({ address }) => address.port === port);
  if (wrong !== undefined)
    return bad(
      `--address ${wrong.text} has the port of PostgreSQL: give Patroni's port (default: 8008) here, and PostgreSQL's in --postgres-port`,
    );
  const tls = await readTls(options);
  if ('kind' in tls) return tls;
  const password = await resolvePassword(options['passwordFile'], variables);
  if ('kind' in password) return password;
  const login = { user: options['user'] ?? variables.PGUSER ?? 'postgres', ...password };
  const database = { ...login, port, database: options['database'] ?? 'postgres' };
  return addresses.map(({ address }) =>
    postgresClient({
      database: { ...database, host: address.host, ...encryption(address.scheme, tls) },
      patroni: { transport: httpTransport(address, { tls }) },
      deadlineMs: timeoutMs,
    }),
  );
}

function readPort(text: string): number | Bad {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port > 0 && port < 65_536 ? port : bad(`--postgres-port "${text}" is not a port`);
}

async function resolvePassword(
  file: string | undefined,
  { PGPASSWORD: password }: Variables,
): Promise<{ readonly password?: string } | Bad> {
  if (file !== undefined) return readPassword(file);
  return password === undefined || password === '' ? {} : { password };
}

/** Uses TLS for PostgreSQL if certificates are given, even if Patroni uses plain HTTP. */
function encryption(scheme: 'http' | 'https', tls: Tls): { readonly tls?: Tls } {
  return scheme === 'https' || Object.keys(tls).length > 0 ? { tls } : {};
}
