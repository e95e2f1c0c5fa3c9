import type { ClusterConnection } from '@moult/service';
import type { ConnectionOptions, Dial } from '../transport/dial.js';

/** A user name and its password. */
export interface PasswordLogin {
  readonly username: string;
  readonly password: string;
}

/** Reads one of the cluster's secrets. Rejects if it does not exist. */
export async function readSecret(connection: ClusterConnection, name: string): Promise<string> {
  const secret = (await connection.secrets()).get(name);
  if (secret === undefined) throw new Error(`the secret ${name} is missing`);
  return secret;
}

/** The login of `username`, from the secret `password-USERNAME`. In an adopted cluster it is the operator's own login, if there is one. */
export async function readPasswordLogin(
  connection: ClusterConnection,
  username: string,
): Promise<PasswordLogin | undefined> {
  if (connection.adopted === undefined)
    return { username, password: await readSecret(connection, `password-${username}`) };
  const { login } = connection.adopted;
  return login?.user === undefined ? undefined : { username: login.user, password: login.secret };
}

/**
 * The route to a member's API. An adopted cluster uses the route that was discovered at adoption; any other uses TLS through an SSH tunnel
 * to `port`.
 */
export async function resolveMemberRoute(
  connection: ClusterConnection,
  node: string,
  port: number,
): Promise<ConnectionOptions> {
  if (connection.adopted === undefined)
    return resolveTlsRoute(connection, { node, port }, await connection.forward(node, port));
  const { address, dial, tls = {} } = await connection.adopted.endpoint(node);
  return { address, dial, tls };
}

/** A TLS connection to a member of a cluster that Moult created. The certificate must name the node and be signed by the CA in the secret `ca`. */
export async function resolveTlsRoute(
  connection: ClusterConnection,
  { node, port }: { readonly node: string; readonly port: number },
  dial: Dial,
): Promise<ConnectionOptions> {
  return {
    address: { scheme: 'https', host: node, port },
    dial,
    tls: { ca: await readSecret(connection, 'ca') },
  };
}

/** Returns a function that creates one client per connection and key, and returns the same client afterwards. */
export function clientCache<Client>(): (
  connection: ClusterConnection,
  key: string,
  create: () => Client,
) => Client {
  const caches = new WeakMap<ClusterConnection, Map<string, Client>>();
  return (connection, key, create) => {
    const cache = caches.get(connection) ?? new Map<string, Client>();
    const client = cache.get(key) ?? create();
    caches.set(connection, cache.set(key, client));
    return client;
  };
}
