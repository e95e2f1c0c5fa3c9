import { X509Certificate } from 'node:crypto';
import { readVersion } from '@moult/member-probe';
import { compareVersions } from '@moult/member-probe/internal';
import { operatorSecretNames } from '../secrets/access-authority.js';
import { etcdSecretNames } from '../secrets/new-etcd-secrets.js';
import { newPassword } from '../secrets/passwords.js';
import { openAuthClient, connectToEtcd } from './reach.js';
import { versionFloors } from '../version/rows.js';
import { listGrants } from './grants.js';
import { admit } from './issue.js';
import { ensureOperatorLogin } from './operator-login.js';
import type { EtcdAccessPlace, EtcdAccessRefusal } from './place.js';
import type { EtcdAuth } from '../client/auth.js';

/** The outcome of enabling authentication. */
export type EtcdLoginDemanded =
  | { readonly kind: 'switched-on' }
  | { readonly kind: 'was-on' }
  | { readonly kind: 'not-wanted' };

/**
 * Enables authentication; with `if-wanted`, only for a cluster that was created with it. Users for existing applications and for operators
 * are created first, so that they keep their access. Safe to repeat after a kill.
 */
export async function demandLogin(
  { reach, operators }: Pick<EtcdAccessPlace, 'reach' | 'operators'>,
  when: 'if-wanted' | 'now',
): Promise<EtcdLoginDemanded | EtcdAccessRefusal> {
  const { rootPassword } = operatorSecretNames;
  const isKnown = (await operators.list()).includes(rootPassword);
  if (when === 'if-wanted' && !isKnown) return { kind: 'not-wanted' };
  const auth = await openAuthClient(reach);
  if (await auth.isOn()) {
    if (isKnown) await ensureOperatorLogin(auth, operators);
    return { kind: 'was-on' };
  }
  const refusal = await findAuthenticationBlocker(reach);
  if (refusal !== null) return refusal;
  await operators.ensure(rootPassword, newPassword);
  const password = (await operators.read([rootPassword])).get(rootPassword) ?? '';
  for (const grant of await listGrants(operators)) await admit(auth, grant);
  await ensureOperatorLogin(auth, operators);
  await switchOnAuth(auth, password);
  return { kind: 'switched-on' };
}

/**
 * Why authentication cannot be enabled, or null. etcd's JSON gateway would reject an operator certificate with a common name, which would
 * lock Moult out.
 */
async function findAuthenticationBlocker(reach: EtcdAccessPlace['reach']): Promise<EtcdAccessRefusal | null> {
  const own = (await reach.secrets()).get(etcdSecretNames.operator) ?? '';
  if (/^CN=/m.test(new X509Certificate(own).subject)) return { kind: 'named-operator' };
  const members = await Promise.all(reach.nodes.map((node) => connectToEtcd(reach, node)));
  const versions = await Promise.all(members.map((member) => member.versions()));
  const old = versions.find(({ server }) => !knowsLogin(server));
  return old === undefined ? null : { kind: 'old-version', version: old.server };
}

/** Whether Moult supports authentication on this etcd version. Pure. */
export function knowsLogin(text: string): boolean {
  const [version, first] = [readVersion(text), readVersion(versionFloors.login.since)];
  return version === null || first === null || compareVersions(version, first) >= 0;
}

const root = 'root';

/** Enables authentication with this root password. Safe to repeat after a kill, because only the last call takes effect for clients. */
async function switchOnAuth(auth: EtcdAuth, password: string): Promise<void> {
  // Recreate root, because an existing user may have another password or none, which would lock Moult out.
  await auth.deleteUser(root);
  await auth.addUser({ name: root, password });
  await auth.addRole(root);
  await auth.grantRole(root, root);
  await auth.enable();
}
