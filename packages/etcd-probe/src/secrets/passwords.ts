import { randomBytes } from 'node:crypto';
import type { Credentials } from '../client/login.js';
import { type OperatorSecrets, operatorSecretNames } from './access-authority.js';

const { rootPassword, operatorPassword, nextPassword } = operatorSecretNames;

/** An etcd user whose password Moult stores: `root` for Moult itself, `operator` for people. */
export type OwnUser = 'root' | 'operator';

const secretOf: Readonly<Record<OwnUser, string>> = { root: rootPassword, operator: operatorPassword };

/** Names of all secrets that `credentialsOf` reads. */
export const passwordSecrets: readonly string[] = Object.values(secretOf).flatMap((name) => [
  name,
  nextPassword(name),
]);

/**
 * The stored value that means "no next password". It is needed because SSM accepts no empty value, and recreates a deleted parameter only
 * after a delay.
 */
const none = 'none';

/** A random password of 24 bytes in base64url. */
export function newPassword(): string {
  return randomBytes(24).toString('base64url');
}

/** A user's credentials, or null if no password is stored. `secrets` holds those of `passwordSecrets` that exist. Pure. */
export function credentialsOf(user: OwnUser, secrets: ReadonlyMap<string, string>): Credentials | null {
  const password = secrets.get(secretOf[user]);
  if (password === undefined) return null;
  const next = nextOf(user, secrets);
  return { name: user, password, ...(next === null ? {} : { nextPassword: next }) };
}

/** The users whose password rotation was interrupted. Pure. */
export function unfinishedPasswords(secrets: ReadonlyMap<string, string>): readonly OwnUser[] {
  return (['operator', 'root'] as const).filter((user) => nextOf(user, secrets) !== null);
}

/**
 * Rotates a user's password. `change` sets it in etcd and rejects unless a login with it works. Safety rule: at every moment, one of the
 * two stored passwords is valid. After a kill, another call continues with the same new password.
 */
export async function renewPassword(
  operators: Pick<OperatorSecrets, 'list' | 'read' | 'replace'>,
  user: OwnUser,
  change: (password: string) => Promise<void>,
): Promise<void> {
  const name = secretOf[user];
  const present = await operators.list();
  const stored = await operators.read([name, nextPassword(name)].filter((one) => present.includes(one)));
  const password = nextOf(user, stored) ?? newPassword();
  await operators.replace(nextPassword(name), password);
  await change(password);
  await operators.replace(name, password);
  await operators.replace(nextPassword(name), none);
}

/** The password that an interrupted rotation may have set, or null. */
function nextOf(user: OwnUser, secrets: ReadonlyMap<string, string>): string | null {
  const name = secretOf[user];
  const next = secrets.get(nextPassword(name)) ?? none;
  // If the next password equals the current one, the rotation was killed just before its last write and is effectively complete.
  return next === none || next === secrets.get(name) ? null : next;
}
