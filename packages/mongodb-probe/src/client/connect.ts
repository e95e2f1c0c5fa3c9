import { clientCache, resolveMemberRoute, readPasswordLogin } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { type MemberOptions, MongoMember } from './member.js';

/** The port of members and applications. */
export const port = 27_017;

/** The users that Moult creates: for observing and upgrading, for `finalize`, and for operators. */
export const users = ['moult', 'moult-finalize', 'admin'] as const;

/** One of Moult's users. */
export type User = (typeof users)[number];

/** Names of the cluster's secrets. The nodes read `ca`, `keyFile` and `server`; see `images/mongodb`. */
export const secretNames = {
  ca: 'ca',
  keyFile: 'keyfile',
  server: (node: string): string => `server-${node}`,
  password: (user: User): string => `password-${user}`,
} as const;

const cached = clientCache<MongoMember>();

/** The client of a node's member. In an adopted cluster, the operator's login replaces each of Moult's users. */
export function memberOf(
  connection: ClusterConnection,
  node: string,
  user: User | 'anonymous' = 'moult',
): MongoMember {
  const route: MemberOptions['route'] = () => resolveMemberRoute(connection, node, port);
  const login: MemberOptions['login'] = async () =>
    user === 'anonymous' ? undefined : readPasswordLogin(connection, user);
  const addresses = connection.serviceAddresses;
  return cached(connection, `${user} ${node}`, () => new MongoMember({ node, addresses, route, login }));
}

/**
 * The name of the environment variable for a connection string: `MONGODB_URI` for the primary, `MONGODB_URI_1` for the first node, and so
 * on.
 */
export function uriVariable(position: number): string {
  return position === 0 ? 'MONGODB_URI' : `MONGODB_URI_${String(position)}`;
}
