import { readSecret, tryLogin } from '@moult/member-probe/internal';
import type { ClusterConnection, LoginSupport } from '@moult/service';
import { loginAs, type Role, roles, secretNames } from '../client/connect.js';
import type { Login } from '../client/member.js';
import { isWrongLogin } from '../client/refusal.js';
import { runAll } from '../client/schema.js';
import { importAdmin } from './import-admin.js';
import { createOwnRole } from './initialize.js';
import { waitForLogin } from './rotation.js';

/** Tests and resets the passwords of Moult's roles. Runs and backups use `nodetool` instead of `admin`. */
export const logins: LoginSupport = {
  list: ({ reach, secrets }) =>
    Promise.resolve(
      roles.map((role) => ({
        user: role,
        parameter: `${secrets.path}/${secretNames.password(role)}`,
        neededFor: role === 'moult' ? ['health'] : [],
        isAccepted: async (node) => {
          const member = loginAs(reach, node, await readLogin(reach, role));
          return tryLogin(runAll(member, ['SELECT key FROM system.local']), isWrongLogin);
        },
      })),
    ),
  reset: async ({ reach, users, responding }) => {
    if (users.includes('admin')) await importAdmin(reach, responding);
    if (!users.includes('moult')) return;
    const [node = ''] = responding;
    const admin = await readLogin(reach, 'admin');
    await waitForLogin(reach, node, admin);
    await createOwnRole(reach, loginAs(reach, node, admin));
  },
};

async function readLogin(reach: ClusterConnection, username: Role): Promise<Login> {
  return { username, password: await readSecret(reach, secretNames.password(username)) };
}
