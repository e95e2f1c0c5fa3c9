import { createHash, X509Certificate } from 'node:crypto';
import {
  extendKeptAuthority,
  newKeptAuthority,
  readAuthority,
  type Validity,
} from '@moult/member-probe/certificates';
import type { SecretStore } from './ensure-etcd-secrets.js';
import { type AccessTrust, etcdSecretNames } from './new-etcd-secrets.js';
import { certificatesIn, keptAuthoritiesIn, together, trustedIn } from './pem.js';
import type { RenewableSecrets } from './renew-etcd-secrets.js';

/** Where secrets are kept that only operators may read. `ClusterSecrets` of `@moult/aws` is one. */
export type OperatorSecrets = RenewableSecrets & Pick<SecretStore, 'ensure'>;

/** Names of the secrets that only operators may read. */
export const operatorSecretNames = {
  /** Authorities that sign for applications, with their keys: the one that signs, then the one before it. */
  authorities: 'authorities',
  /** What an unfinished renewal is to put in their place. */
  nextAuthorities: 'authorities-next',
  /** Password of the user `root`. Exists if the cluster is to require authentication. */
  rootPassword: 'root-password',
  /** Password of the user `operator`, as whom people log in. */
  operatorPassword: 'operator-password',
  /** What an unfinished renewal puts in the place of one of these passwords. */
  nextPassword: (name: string): string => `${name}-next`,
  /** What was issued to an application; no key is in it. */
  application: (name: string): string => `app-${name}`,
} as const;

/** Common name of these authorities. */
export const accessAuthority = 'moult etcd applications';

const { authorities, nextAuthorities } = operatorSecretNames;
const { clientAuthority } = etcdSecretNames;

/**
 * Makes sure that there is an authority for applications which has not ended, and that nodes which start from now on trust it. Not to be
 * called while the secrets of nodes are renewed.
 */
export async function trustAccessAuthority(
  nodes: RenewableSecrets,
  operators: OperatorSecrets,
  validity: Validity,
): Promise<void> {
  const isThere = (await operators.list()).includes(authorities);
  if (!isThere || hasEnded(await valueOf(operators, authorities), validity.notBefore))
    await operators.replace(authorities, await newAuthorityText(validity));
  const trusted = await valueOf(nodes, clientAuthority);
  const all = together([trusted, trustedIn(await valueOf(operators, authorities)).join('')]);
  if (certificatesIn(all).length > certificatesIn(trusted).length) await nodes.replace(clientAuthority, all);
}

/**
 * Brings the next authority for applications, and says how the members' new secrets have to fit. What was issued before stays good on both
 * sides: members trust its authority, and have certificates of the oldest one that is still trusted, which every application knows. As long
 * as an application has a certificate of the one before the last, there is no next one. `isUsed`: whether it does, by `nameOfAuthority`.
 */
export async function prepareAuthorities(
  operators: OperatorSecrets,
  { validity, isUsed }: { readonly validity: Validity; readonly isUsed: (authority: string) => boolean },
): Promise<AccessTrust> {
  const has = (await operators.list()).includes(authorities);
  const [current, before] = keptAuthoritiesIn(has ? await valueOf(operators, authorities) : '');
  const isKept = current !== undefined && before !== undefined && isUsed(nameOfAuthority(before));
  const newest = isKept ? current : await newAuthorityText(validity);
  const oldest = isKept ? before : current;
  const next = newest + (oldest === undefined ? '' : await lastingAsLong(oldest, validity));
  await operators.replace(nextAuthorities, next);
  return {
    trusted: trustedIn(next).join(''),
    servers: oldest === undefined ? null : await readAuthority(oldest),
  };
}

/**
 * The members' certificates are of the oldest authority, and must not outlive it: it gets another certificate, for the same key. The first one
 * stays beside it, because records name the authority by it.
 */
async function lastingAsLong(authority: string, validity: Validity): Promise<string> {
  const [extended = ''] = certificatesIn(await extendKeptAuthority(authority, validity));
  return authority + extended;
}

/** After a renewal, or after its way back: the next authorities are taken if members trust them, and else forgotten. */
export async function settleAuthorities(nodes: RenewableSecrets, operators: OperatorSecrets): Promise<void> {
  if (!(await operators.list()).includes(nextAuthorities)) return;
  const next = await valueOf(operators, nextAuthorities);
  const trusted = certificatesIn(await valueOf(nodes, clientAuthority));
  if (trustedIn(next).every((one) => trusted.includes(one))) await operators.replace(authorities, next);
  await operators.delete([nextAuthorities]);
}

/**
 * Certificates that an application needs to accept the members: of an unfinished renewal both sets, because it may end or be taken back.
 */
export async function authoritiesOfMembers(nodes: Pick<RenewableSecrets, 'list' | 'read'>): Promise<string> {
  const names = (await nodes.list()).filter((name) => name.endsWith(clientAuthority));
  return together([...(await nodes.read(names)).values()]);
}

/** By what an authority is known in records: the beginning of its certificate's SHA-256. */
export function nameOfAuthority(text: string): string {
  return createHash('sha256')
    .update(new X509Certificate(certificatesIn(text)[0] ?? '').raw)
    .digest('hex')
    .slice(0, 16);
}

/** Whether the authority that signs has ended at a moment. Pure. */
function hasEnded(text: string, at: Date): boolean {
  const [certificate = ''] = trustedIn(text);
  return new Date(new X509Certificate(certificate).validTo) <= at;
}

function newAuthorityText(validity: Validity): Promise<string> {
  return newKeptAuthority(accessAuthority, validity);
}

async function valueOf(store: Pick<RenewableSecrets, 'read'>, name: string): Promise<string> {
  return (await store.read([name])).get(name) ?? '';
}
