import type { EtcdAuth } from '../client/auth.js';
import { type OperatorSecrets, operatorSecretNames } from '../secrets/access-authority.js';
import { newPassword } from '../secrets/passwords.js';
import { roleOf } from './issue.js';

const user = 'operator';

/**
 * Ensures the user `operator`, who can read and write every key but cannot change users or members. Returns `foreign`, and changes nothing,
 * if Moult did not create the existing user. Safe to repeat after a kill.
 */
export async function ensureOperatorLogin(
  auth: EtcdAuth,
  operators: OperatorSecrets,
): Promise<'ours' | 'foreign'> {
  const { operatorPassword } = operatorSecretNames;
  const roles = await auth.rolesOf(user);
  const isKnown = (await operators.list()).includes(operatorPassword);
  if (roles !== null && !isKnown) return 'foreign';
  // Avoid needless changes, because any change to users makes members reject requests in flight.
  if (roles?.includes(roleOf(user)) === true) return 'ours';
  await operators.ensure(operatorPassword, newPassword);
  const password = (await operators.read([operatorPassword])).get(operatorPassword) ?? '';
  await auth.addRole(roleOf(user));
  await auth.allowPrefix(roleOf(user), '');
  await auth.addUser({ name: user, password });
  await auth.grantRole(user, roleOf(user));
  return 'ours';
}
