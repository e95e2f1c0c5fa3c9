import { resolveMemberRoute, readPasswordLogin, readSecret, tryLogin } from '@moult/member-probe/internal';
import type { ClusterConnection, LoginSupport, LoginUse } from '@moult/service';
import { port, secretNames, type User, users } from '../client/connect.js';
import { MongoMember } from '../client/member.js';
import { findPrimary, hello } from '../client/primary.js';
import { codes, hasCode } from '../client/refusal.js';
import { createUser } from './initialize.js';
import { createInternalClients, setPassword } from './rotation.js';

const uses: Readonly<Record<User, readonly LoginUse[]>> = {
  moult: ['health'],
  'moult-finalize': [],
  admin: ['membership', 'backup'],
};

/** Tests the passwords of Moult's users, and resets them with the replica set's key file. */
export const logins: LoginSupport = {
  list: ({ reach, secrets }) =>
    Promise.resolve(
      users.map((user) => ({
        user,
        parameter: `${secrets.path}/${secretNames.password(user)}`,
        neededFor: uses[user],
        isAccepted: (node) => isAccepted(reach, node, user),
      })),
    ),
  reset: async (context) => {
    const primary = await findPrimary(await createInternalClients(context));
    for (const user of users.filter((one) => context.users.includes(one))) {
      // The user may have been dropped.
      await createUser(context.reach, primary, user);
      await setPassword(primary, user, await readSecret(context.reach, secretNames.password(user)));
    }
  },
};

/** Uses a client of its own, because an open session stays logged in when the password changes. */
function isAccepted(reach: ClusterConnection, node: string, user: User): Promise<boolean> {
  const member = new MongoMember({
    node,
    route: () => resolveMemberRoute(reach, node, port),
    login: () => readPasswordLogin(reach, user),
  });
  return tryLogin(member.run(hello), (error) => hasCode(error, codes.authenticationFailed));
}
