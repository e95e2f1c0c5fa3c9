import { X509Certificate } from 'node:crypto';
import { CommandFailed } from '@moult/service';
import {
  type CertifiedNode,
  findIssuer,
  issueNodeCertificate,
  type KeyStores,
  listDnsNames,
} from './signing-keys.js';
import { nameWithCopies } from './write-stage.js';

const keyMissing =
  'network.certificateNames needs new certificates, and the key of this cluster’s CA is not stored, or you may not read it. If it is not stored, run renew-certificates first, which creates a CA and stores its key.';

/**
 * Issues a certificate for each stored secret `server-NODE` whose DNS names differ from those of its node. Each comes from the CA that signed
 * the stored one, so that no client needs a new file. Stores nothing.
 * @throws {CommandFailed} (4) if a CA's key is not available.
 */
export async function issueForNames(
  stores: KeyStores,
  nodes: readonly CertifiedNode[],
): Promise<ReadonlyMap<string, string>> {
  const stored = await stores.nodes.list();
  const issued = new Map<string, string>();
  for (const node of nodes) {
    // Safety rule: the copies of an unfinished rotation get the names too, because its next stage stores one of them as the certificate.
    const secrets = nameWithCopies(`server-${node.name}`).filter((name) => stored.includes(name));
    for (const [secret, text] of await stores.nodes.read(secrets)) {
      if (hasExactNames(text, listDnsNames(node))) continue;
      const issuer = await findIssuer(stores, secret);
      if (issuer === null) throw CommandFailed.of('setting-refused', 4, keyMissing);
      issued.set(secret, await issueNodeCertificate(issuer, node));
    }
  }
  return issued;
}

function hasExactNames(text: string, wanted: readonly string[]): boolean {
  const entries = new X509Certificate(text).subjectAltName?.split(', ') ?? [];
  const present = entries.filter((entry) => entry.startsWith('DNS:'));
  return present.length === wanted.length && wanted.every((name) => present.includes(`DNS:${name}`));
}
