import { createHash, X509Certificate } from 'node:crypto';
import {
  extendKeptAuthority,
  createStoredAuthority,
  readAuthority,
  type Validity,
} from '@moult/member-probe/internal/certificates';
import type { SecretStore } from './ensure-etcd-secrets.js';
import { type AccessTrust, etcdSecretNames } from './new-etcd-secrets.js';
import { certificatesIn, keptAuthoritiesIn, together, trustedIn } from './pem.js';
import type { RenewableSecrets } from './renew-etcd-secrets.js';

/** The store of secrets that only operators may read, such as `ClusterSecrets` of `@moult/aws`. */
export type OperatorSecrets = RenewableSecrets & Pick<SecretStore, 'ensure'>;

/** Names of the secrets that only operators may read. */
export const operatorSecretNames = {
  /** The CAs that sign for applications, with their keys: the current one, then the previous one. */
  authorities: 'authorities',
  /** The CAs that will sign for applications once the current certificate rotation has finished. */
  nextAuthorities: 'authorities-next',
  /** Password of the user `root`. Exists if the cluster is to require authentication. */
  rootPassword: 'root-password',
  /** Password of the user `operator`, for interactive logins. */
  operatorPassword: 'operator-password',
  /** The name of the secret that holds a user's new password while its rotation is unfinished. */
  nextPassword: (name: string): string => `${name}-next`,
  /** The record of an application's grant. Contains no key. */
  application: (name: string): string => `app-${name}`,
} as const;

/** The common name of the CAs that sign for applications. */
export const accessAuthority = 'moult etcd applications';

const { authorities, nextAuthorities } = operatorSecretNames;
const { clientAuthority } = etcdSecretNames;

/** Ensures an unexpired CA for applications, which nodes trust from their next start. Do not call it while the nodes' secrets are being rotated. */
export async function trustAccessAuthority(
  nodes: RenewableSecrets,
  operators: OperatorSecrets,
  validity: Validity,
): Promise<void> {
  if (!(await operators.list()).includes(authorities)) {
    // Safety rule: a listing can lag, so create the CA only on condition that there is none.
    const made = await generateAuthorityPem(validity);
    await operators.ensure(authorities, () => made);
  }
  if (hasExpired(await readSecret(operators, authorities), validity.notBefore))
    await operators.replace(authorities, await generateAuthorityPem(validity));
  const trusted = await readSecret(nodes, clientAuthority);
  const all = together([trusted, trustedIn(await readSecret(operators, authorities)).join('')]);
  if (certificatesIn(all).length > certificatesIn(trusted).length) await nodes.replace(clientAuthority, all);
}

/**
 * Prepares the next CA for applications' certificates, and returns the CAs that members must trust and be signed by. Applications keep
 * working: members still trust the CA of every issued certificate, and the members' own certificates come from the oldest trusted CA, which
 * every application knows. No CA is added while an application has a certificate from the previous CA; `isUsed` checks that, given the CA's
 * `nameOfAuthority`.
 */
export async function prepareAuthorities(
  operators: OperatorSecrets,
  { validity, isUsed }: { readonly validity: Validity; readonly isUsed: (authority: string) => boolean },
): Promise<AccessTrust> {
  const has = (await operators.list()).includes(authorities);
  const [current, before] = keptAuthoritiesIn(has ? await readSecret(operators, authorities) : '');
  const isKept = current !== undefined && before !== undefined && isUsed(nameOfAuthority(before));
  const newest = isKept ? current : await generateAuthorityPem(validity);
  const oldest = isKept ? before : current;
  const next = newest + (oldest === undefined ? '' : await withExtendedCertificate(oldest, validity));
  await operators.replace(nextAuthorities, next);
  return {
    trusted: trustedIn(next).join(''),
    servers: oldest === undefined ? null : await readAuthority(oldest),
  };
}

/**
 * Extends a CA's validity by adding a second certificate for the same key, because the members' certificates must not outlive their CA. The
 * first certificate is kept, because applications' access records identify the CA by it.
 */
async function withExtendedCertificate(authority: string, validity: Validity): Promise<string> {
  const [extended = ''] = certificatesIn(await extendKeptAuthority(authority, validity));
  return authority + extended;
}

/**
 * Ends a rotation or its rollback: makes the newly prepared CAs for applications the current ones if members trust them, and otherwise
 * discards them.
 */
export async function settleAuthorities(nodes: RenewableSecrets, operators: OperatorSecrets): Promise<void> {
  if (!(await operators.list()).includes(nextAuthorities)) return;
  const next = await readSecret(operators, nextAuthorities);
  const trusted = certificatesIn(await readSecret(nodes, clientAuthority));
  if (trustedIn(next).every((one) => trusted.includes(one))) await operators.replace(authorities, next);
  await operators.delete([nextAuthorities]);
}

/** The CA certificates that an application needs to verify the members. Both sets during a rotation, which may finish or be undone. */
export async function readMemberAuthorities(nodes: Pick<RenewableSecrets, 'list' | 'read'>): Promise<string> {
  const names = (await nodes.list()).filter((name) => name.endsWith(clientAuthority));
  return together([...(await nodes.read(names)).values()]);
}

/** The id by which applications' access records refer to a CA: a prefix of its certificate's SHA-256. */
export function nameOfAuthority(text: string): string {
  return createHash('sha256')
    .update(new X509Certificate(certificatesIn(text)[0] ?? '').raw)
    .digest('hex')
    .slice(0, 16);
}

/** Whether the signing CA has expired at `at`. Pure. */
function hasExpired(text: string, at: Date): boolean {
  const [certificate = ''] = trustedIn(text);
  return new Date(new X509Certificate(certificate).validTo) <= at;
}

function generateAuthorityPem(validity: Validity): Promise<string> {
  return createStoredAuthority(accessAuthority, validity);
}

async function readSecret(store: Pick<RenewableSecrets, 'read'>, name: string): Promise<string> {
  return (await store.read([name])).get(name) ?? '';
}
