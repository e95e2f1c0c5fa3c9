import { X509Certificate } from 'node:crypto';
import type { ClusterLayout } from '@moult/service';
import {
  type Authority,
  createEphemeralAuthority,
  createStoredAuthority,
  readAuthority,
  type Validity,
} from './authority.js';
import { certificatesIn, keptAuthoritiesIn } from './pem.js';
import type { RenewableSecrets } from './write-stage.js';

/** A cluster's secrets. `operators` is undefined if the caller may not use them. */
export interface KeyStores {
  readonly nodes: RenewableSecrets;
  readonly operators: RenewableSecrets | undefined;
}

/**
 * Creates a CA for the nodes' secret `bundle`. Its key is kept in the operator-only secret `BUNDLE-authorities`, so that nodes can be added
 * later. The keys of CAs that are still trusted stay too, because a rotation can be undone.
 */
export async function createAuthority(
  stores: KeyStores | undefined,
  bundle: string,
  name: string,
  validity: Validity,
): Promise<Authority> {
  if (stores?.operators === undefined) return createEphemeralAuthority(name, validity);
  const created = await createStoredAuthority(name, validity);
  const inUse = await readTrustedKeys(stores.nodes, stores.operators, bundle);
  await stores.operators.replace(`${bundle}-authorities`, created + inUse);
  return readAuthority(created);
}

/** Deletes the keys of the CAs that `bundle` no longer has, at the end of a finished or undone rotation. */
export async function pruneAuthorities({ nodes, operators }: KeyStores, bundle: string): Promise<void> {
  if (operators === undefined) return;
  // SSM accepts no empty value, and recreates a deleted parameter only after a delay.
  await operators.replace(
    `${bundle}-authorities`,
    (await readTrustedKeys(nodes, operators, bundle)) || 'none',
  );
}

async function readTrustedKeys(
  nodes: RenewableSecrets,
  operators: RenewableSecrets,
  bundle: string,
): Promise<string> {
  const trusted = certificatesIn(await readMatching(nodes, (one) => one === bundle));
  const kept = keptAuthoritiesIn(await readMatching(operators, (one) => one === `${bundle}-authorities`));
  return kept.filter((text) => trusted.some((certificate) => text.includes(certificate))).join('');
}

/** Finds the CA that signed the certificate in a node's secret, and issues others with the same validity. Null if its key was not kept. */
export async function findIssuer(
  { nodes, operators }: KeyStores,
  secret: string,
): Promise<Pick<Authority, 'issue'> | null> {
  if (operators === undefined) return null;
  const signed = new X509Certificate((await nodes.read([secret])).get(secret) ?? '');
  const kept = keptAuthoritiesIn(await readMatching(operators, (name) => name.endsWith('authorities')));
  const text = kept.find((one) => signed.verify(new X509Certificate(one).publicKey));
  if (text === undefined) return null;
  const authority = await readAuthority(text);
  const validity = { notBefore: new Date(signed.validFrom), notAfter: new Date(signed.validTo) };
  return { issue: (subject) => authority.issue(subject, validity) };
}

/** A node's names and address, which its certificates must contain. */
export type CertifiedNode = Omit<ClusterLayout['nodes'][number], 'zone'>;

/** The DNS names of a node's certificate. Pure. */
export function listDnsNames({ name, certificateNames = [] }: CertifiedNode): readonly string[] {
  return [...new Set([name, 'localhost', ...certificateNames])];
}

/** Issues a node's key and certificate. It is also valid for loopback, where tunnels end, and as a client's, because members dial each other. */
export function issueNodeCertificate(
  issuer: Pick<Authority, 'issue'>,
  node: CertifiedNode,
  validity?: Validity,
): Promise<string> {
  const names = { name: node.name, dns: listDnsNames(node), ips: [node.serviceAddress, '127.0.0.1'] };
  return issuer.issue({ ...names, uses: ['server', 'client'] }, validity);
}

async function readMatching(store: RenewableSecrets, isWanted: (name: string) => boolean): Promise<string> {
  return [...(await store.read((await store.list()).filter(isWanted))).values()].join('');
}
