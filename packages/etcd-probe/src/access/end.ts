import type { AccessContext } from '@moult/service';
import type { EtcdAuth } from '../client/auth.js';
import { openAuthClient } from './reach.js';
import { endOfGrant } from './grant.js';
import { forgetGrant, listGrants } from './grants.js';
import { roleOf } from './issue.js';
import type { EtcdAccessPlace, EtcdAccessRefusal } from './place.js';

/** Revokes an application's access by deleting its user and role. Without authentication, only an expired grant can be removed. */
export async function endAccess(
  { reach, operators }: Pick<EtcdAccessPlace, 'reach' | 'operators'>,
  name: string,
  recordRevocation?: AccessContext['recordRevocation'],
): Promise<{ readonly kind: 'ended' } | EtcdAccessRefusal> {
  const known = (await listGrants(operators)).find((one) => one.name === name);
  if (known === undefined) return { kind: 'unknown' };
  const auth = await openAuthClient(reach);
  const ends = endOfGrant(known);
  if (await auth.isOn()) {
    await recordRevocation?.([name]);
    await removeUser(auth, name);
  } else if (ends > reach.now()) return { kind: 'open-to-all', ends };
  // Delete the application's access record last, so that the application stays listed if the command is killed.
  await forgetGrant(operators, name);
  return { kind: 'ended' };
}

/** Deletes an application's user and role, if they exist. */
export async function removeUser(auth: EtcdAuth, name: string): Promise<void> {
  await auth.deleteUser(name);
  await auth.deleteRole(roleOf(name));
}
