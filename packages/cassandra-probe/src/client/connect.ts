import type { ConnectionOptions } from '@moult/member-probe';
import type { ClusterConnection, Dial } from '@moult/service';
import { CqlMember, type Login } from './member.js';

/** The port of applications. */
export const port = 9042;

/** The roles that Moult creates: for observing and upgrading, and for people. */
export const roles = ['moult', 'admin'] as const;

/** One of Moult's roles. */
export type Role = (typeof roles)[number];

/** Names of the cluster's secrets. `images/cassandra` reads the first three. */
export const secretNames = {
  ca: 'ca',
  server: (node: string): string => `server-${node}`,
  ring: (node: string): string => `ring-${node}`,
  /** A line `ADDRESS NODE` for each node. */
  addresses: 'addresses',
  password: (role: Role): string => `password-${role}`,
} as const;

/** The superuser of a new cluster. `initialize` disables it. */
const defaultLogin: Login = { username: 'cassandra', password: 'cassandra' };

const members = new WeakMap<ClusterConnection, Map<string, CqlMember>>();

/** The client of a node's member. In an adopted cluster, the operator's own login stands for each of Moult's roles. */
export function memberOf(
  connection: ClusterConnection,
  node: string,
  role: Role | 'default' = 'moult',
): CqlMember {
  const known = members.get(connection) ?? new Map<string, CqlMember>();
  members.set(connection, known);
  const member =
    known.get(`${role} ${node}`) ??
    new CqlMember({
      node,
      route: async () =>
        connection.adopted?.endpoint(node).then(({ address, dial, tls = {} }) => ({ address, dial, tls })) ??
        routeOver(connection, node, await connection.forward(node, port)),
      login: () => loginOf(connection, role),
    });
  known.set(`${role} ${node}`, member);
  return member;
}

async function loginOf(connection: ClusterConnection, role: Role | 'default'): Promise<Login | undefined> {
  if (connection.adopted !== undefined) {
    const { login } = connection.adopted;
    return login?.user === undefined ? undefined : { username: login.user, password: login.secret };
  }
  if (role === 'default') return defaultLogin;
  return { username: role, password: await secretOf(connection, secretNames.password(role)) };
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

/** Names the node that has an address. An address outside the cluster stays as it is. */
export type NodeNamer = (address: string) => string;

/** Cassandra knows its members only by address, so the nodes of an adopted cluster are named `ip-10-0-1-5`. */
export async function namerOf(connection: ClusterConnection): Promise<NodeNamer> {
  if (connection.adopted !== undefined) return (address) => `ip-${address.replaceAll(/[^\da-f]/g, '-')}`;
  const lines = (await secretOf(connection, secretNames.addresses)).split('\n');
  const names = new Map(lines.map((line) => line.split(' ') as [string, string]));
  return (address) => names.get(address) ?? address;
}
