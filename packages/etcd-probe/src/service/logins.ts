import { tryLogin } from '@moult/member-probe/internal';
import type { ClusterConnection, LoginSupport } from '@moult/service';
import { ensureOperatorLogin } from '../access/operator-login.js';
import { openFirstReachableTransport, loginOf, readOperatorTls, openTransport } from '../access/reach.js';
import { resetRootPassword } from '../access/reset-root-password.js';
import { etcdAuth } from '../client/auth.js';
import { type Credentials, isWrongPassword, newLogin } from '../client/login.js';
import { operatorSecretNames } from '../secrets/access-authority.js';
import { credentialsOf } from '../secrets/passwords.js';

const ownUsers = [
  { user: 'root', secret: operatorSecretNames.rootPassword, neededFor: ['health'] },
  { user: 'operator', secret: operatorSecretNames.operatorPassword, neededFor: [] },
] as const;

/** The deadline (ms) of a login, whose password check is deliberately slow. */
const loginMs = 10_000;

/** Tests and resets the passwords of `root` and `operator`. During a rotation, either of a user's two stored passwords counts. */
export const etcdLogins: LoginSupport = {
  list: async ({ reach, operators }) => {
    const stored = await readPasswords(reach);
    return ownUsers.flatMap(({ user, secret, neededFor }) => {
      const credentials = credentialsOf(user, stored);
      if (credentials === null) return [];
      const isAccepted = (node: string): Promise<boolean> => logIn(reach, node, credentials);
      return [{ user, parameter: `${operators.path}/${secret}`, neededFor, isAccepted }];
    });
  },
  reset: async (context) => {
    const { reach, operators, users, responding } = context;
    if (users.includes('root')) await resetRootPassword(context, responding);
    const operator = credentialsOf('operator', await readPasswords(reach));
    if (operator === null || !users.includes('operator')) return;
    const auth = etcdAuth(await openFirstReachableTransport(reach, responding), { login: loginOf(reach) });
    await ensureOperatorLogin(auth, operators);
    await auth.changePassword(operator);
  },
};

async function readPasswords(reach: ClusterConnection): Promise<ReadonlyMap<string, string>> {
  return (await reach.operatorOnly?.()) ?? new Map<string, string>();
}

async function logIn(reach: ClusterConnection, node: string, credentials: Credentials): Promise<boolean> {
  const transport = await openTransport(reach, node, await readOperatorTls(reach));
  const login = newLogin(credentials, { loginMs });
  return tryLogin(
    login.with(transport, AbortSignal.timeout(loginMs), () => Promise.resolve()),
    isWrongPassword,
  );
}
