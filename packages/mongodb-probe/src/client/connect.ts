import type { ConnectionOptions } from '@moult/member-probe';
import type { ClusterConnection, Dial } from '@moult/service';
import { type Login, MongoMember } from './member.js';

/** The port of members and applications. */
export const port = 27_017;

/** The users that Moult creates: for observing and upgrading, for `finalize`, and for people. */
export const users = ['moult', 'moult-finalize', 'admin'] as const;

/** One of Moult's users. */
export type User = (typeof users)[number];

/** Names of the cluster's secrets. `images/mongodb` reads the first three. */
export const secretNames = {
  ca: 'ca',
  keyFile: 'keyfile',
  server: (node: string): string => `server-${node}`,
  password: (user: User): string => `password-${user}`,
} as const;

const members = new WeakMap<ClusterConnection, Map<string, MongoMember>>();

/** The client of a node's member. In an adopted cluster, the operator's own login stands for each of Moult's users. */
export function memberOf(
  connection: ClusterConnection,
  node: string,
  user: User | 'anonymous' = 'moult',
): MongoMember {
  const known = members.get(connection) ?? new Map<string, MongoMember>();
  members.set(connection, known);
  const member =
    known.get(`${user} ${node}`) ??
    new MongoMember({
      node,
      route: async () =>
        connection.adopted?.endpoint(node).then(({ address, dial, tls = {} }) => ({ address, dial, tls })) ??
        routeOver(connection, node, await connection.forward(node, port)),
      login: async () => (user === 'anonymous' ? undefined : loginOf(connection, user)),
    });
  known.set(`${user} ${node}`, member);
  return member;
}

/** A TLS connection to a member of a cluster that Moult created. The certificate must name the node. */
export async function routeOver(
  connection: ClusterConnection,
  node: string,
  dial: Dial,
): Promise<ConnectionOptions> {
  const ca = await secretOf(connection, secretNames.ca);
  return { address: { scheme: 'https', host: node, port }, dial, tls: { ca } };
}

/** Rejects if the secret does not exist. */
export async function secretOf(connection: ClusterConnection, name: string): Promise<string> {
  const secret = (await connection.secrets()).get(name);
  if (secret === undefined) throw new Error(`the secret ${name} is missing`);
  return secret;
}

async function loginOf(connection: ClusterConnection, user: User): Promise<Login | undefined> {
  if (connection.adopted === undefined)
    return { username: user, password: await secretOf(connection, secretNames.password(user)) };
  const { login } = connection.adopted;
  return login?.user === undefined ? undefined : { username: login.user, password: login.secret };
}
