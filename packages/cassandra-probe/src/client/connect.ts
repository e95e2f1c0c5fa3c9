import { clientCache, resolveMemberRoute, readPasswordLogin, readSecret } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { CqlMember, type Login, type MemberOptions } from './member.js';

/** The CQL client port. */
export const port = 9042;

/** The roles that Moult creates: `moult` for observing and upgrading, and `admin` for operators. */
export const roles = ['moult', 'admin'] as const;

/** One of Moult's roles. */
export type Role = (typeof roles)[number];

/** Names of the cluster's secrets. The nodes read `ca`, `server` and `ring`; see `images/cassandra`. */
export const secretNames = {
  ca: 'ca',
  server: (node: string): string => `server-${node}`,
  ring: (node: string): string => `ring-${node}`,
  /** The secret that maps addresses to node names, with one line `ADDRESS NODE` per node. */
  addresses: 'addresses',
  password: (role: Role): string => `password-${role}`,
} as const;

/** The superuser of a new cluster. `initialize` disables it. */
const defaultLogin: Login = { username: 'cassandra', password: 'cassandra' };

const cached = clientCache<CqlMember>();

/** Returns the CQL client for a node. In an adopted cluster, it uses the operator's login for every role. */
export function memberOf(
  connection: ClusterConnection,
  node: string,
  role: Role | 'default' = 'moult',
): CqlMember {
  const isDefault = role === 'default' && connection.adopted === undefined;
  const route: MemberOptions['route'] = () => resolveMemberRoute(connection, node, port);
  const login: MemberOptions['login'] = async () =>
    isDefault ? defaultLogin : readPasswordLogin(connection, role);
  return cached(connection, `${role} ${node}`, () => new CqlMember({ node, route, login }));
}

/** Creates a CQL client for a node with a login that is not among the cluster's secrets. */
export function loginAs(connection: ClusterConnection, node: string, login: Login): CqlMember {
  const route: MemberOptions['route'] = () => resolveMemberRoute(connection, node, port);
  return new CqlMember({ node, route, login: () => Promise.resolve(login) });
}

/** Maps an IP address to its node's name. An address outside the cluster is returned unchanged. */
export type NodeNamer = (address: string) => string;

/** Cassandra knows its members only by address, so the nodes of an adopted cluster are named `ip-10-0-1-5`. */
export async function createNodeNamer(connection: ClusterConnection): Promise<NodeNamer> {
  if (connection.adopted !== undefined) return (address) => `ip-${address.replaceAll(/[^\da-f]/g, '-')}`;
  const lines = (await readSecret(connection, secretNames.addresses)).split(/\r?\n/);
  const names = new Map(lines.map((line) => line.split(' ') as [string, string]));
  return (address) => names.get(address) ?? address;
}
