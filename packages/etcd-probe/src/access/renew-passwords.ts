import { memberDeadlineMs } from '@moult/member-probe/internal';
import { etcdAuth } from '../client/auth.js';
import { etcdClient } from '../client/client.js';
import { newLogin } from '../client/login.js';
import { operatorSecretNames } from '../secrets/access-authority.js';
import { type OwnUser, renewPassword } from '../secrets/passwords.js';
import { openFirstReachableTransport, loginOf } from './reach.js';
import { knowsLogin } from './demand-login.js';
import { ensureOperatorLogin } from './operator-login.js';
import type { EtcdAccessPlace, EtcdAccessRefusal } from './place.js';

/** The users whose passwords were rotated. */
export interface EtcdPasswordsRenewed {
  readonly kind: 'renewed';
  readonly users: readonly string[];
}

/**
 * Rotates the passwords of `root` and `operator`. Applications use certificates and are not affected. Safe to repeat after a kill; until
 * then Moult tries both passwords.
 */
export async function renewPasswords({
  reach,
  operators,
}: Pick<EtcdAccessPlace, 'reach' | 'operators'>): Promise<EtcdPasswordsRenewed | EtcdAccessRefusal> {
  const transport = await openFirstReachableTransport(reach);
  const auth = etcdAuth(transport, { login: loginOf(reach) });
  if (!(await auth.isOn())) return { kind: 'asks-nobody' };
  if (!(await operators.list()).includes(operatorSecretNames.rootPassword)) return { kind: 'foreign-root' };
  // Safety rule: check the cluster version first, because an etcd 3.4 member applies a password change from a 3.5 member as an empty
  // password.
  const { cluster } = await etcdClient(transport, { deadlineMs: memberDeadlineMs(reach) }).versions();
  if (!knowsLogin(cluster)) return { kind: 'old-version', version: cluster };
  const change = (name: OwnUser) => async (password: string) => {
    await auth.changePassword({ name, password });
    // Verify the password on the same member, because another one may lag.
    await etcdAuth(transport, { login: newLogin({ name, password }) }).rolesOf(name);
  };
  const isOurs = (await ensureOperatorLogin(auth, operators)) === 'ours';
  // Change the password of `root` last, because all these requests authenticate as root.
  const users: readonly OwnUser[] = isOurs ? ['operator', 'root'] : ['root'];
  for (const user of users) await renewPassword(operators, user, change(user));
  return { kind: 'renewed', users };
}
