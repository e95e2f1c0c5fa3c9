import type { CallOptions } from '@moult/member-probe';
import type { ClusterConnection } from '@moult/service';
import { z } from 'zod';
import { memberOf, type User } from './connect.js';
import type { Command, MongoMember } from './member.js';

/** The `hello` command. It needs no login, so it does not verify credentials. `setName` is absent until the replica set is initiated. */
export const hello: Command<{ readonly isWritablePrimary: boolean; readonly setName?: string | undefined }> =
  {
    send: { hello: 1 },
    reply: z.object({ isWritablePrimary: z.boolean(), setName: z.string().optional() }),
  };

/** The first of these members that says it accepts writes. Rejects if none does. */
export async function findPrimary(
  members: readonly MongoMember[],
  limits?: CallOptions,
): Promise<MongoMember> {
  const asked = members.map(async (member) => {
    if ((await member.run(hello, limits)).isWritablePrimary) return member;
    throw new Error('not the primary');
  });
  return Promise.any(asked).catch(() => Promise.reject(new Error('the replica set has no primary')));
}

/** A client of the cluster's primary. `others` are further nodes that may be the primary. */
export async function connectToPrimary(
  connection: ClusterConnection,
  user: User | 'anonymous',
  others: readonly string[] = [],
): Promise<MongoMember> {
  const { node } = await findPrimary(
    [...connection.nodes, ...others].map((one) => memberOf(connection, one, 'anonymous')),
  );
  return memberOf(connection, node, user);
}
