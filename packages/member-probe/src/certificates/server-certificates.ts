import { randomBytes, X509Certificate } from 'node:crypto';
import type { ApplicationAccess, CertificateSupport, ClusterLayout, Rotation } from '@moult/service';
import type { Validity } from './authority.js';
import { issueForNames } from './certificate-names.js';
import { together } from './pem.js';
import { type Bundles, type SecretSet, stageNamed } from './renewal-stages.js';
import { createAuthorityRotation, writeAllStages } from './rotation.js';
import { createAuthority, issueNodeCertificate, type KeyStores, pruneAuthorities } from './signing-keys.js';
import { writeStage } from './write-stage.js';

/** The validity of a cluster's certificates: ten years, because they can only be rotated together. An hour before `now` allows for clock skew. */
export function validFrom(now: number): Validity {
  return { notBefore: new Date(now - 3_600_000), notAfter: new Date(now + 10 * 365 * 86_400_000) };
}

/** Generates the secrets `ca` and `server-NODE`. It stores only the CA's key. */
export async function generateServerCertificates(
  stores: KeyStores,
  service: string,
  nodes: ClusterLayout['nodes'],
  now: number,
): Promise<SecretSet> {
  // Some programs index a bundle's certificates by name, as ZooKeeper does, and would trust only one of two CAs during a rotation.
  const name = `moult ${service} ${randomBytes(4).toString('hex')}`;
  const authority = await createAuthority(stores, 'ca', name, validFrom(now));
  const secrets = new Map([['ca', authority.certificate]]);
  for (const node of nodes) secrets.set(`server-${node.name}`, await issueNodeCertificate(authority, node));
  return secrets;
}

/** A key that members share, and of which they can accept two at a time. */
interface SharedKey {
  readonly name: string;
  readonly generate: () => string;
  readonly merge: Bundles[string];
}

/** Creates the rotation of the secrets `ca` and `server-NODE`, and of the shared keys with them. */
export function createServerRotation(service: string, keys: readonly SharedKey[] = []): Rotation {
  const bundles = { ca: together, ...Object.fromEntries(keys.map(({ name, merge }) => [name, merge])) };
  const more = keys.map(({ name }) => `, and a new ${name}`).join('');
  return createAuthorityRotation(
    `The members get certificates from a new certificate authority (CA)${more}.`,
    async (secrets, { from, to }, { description: { nodes }, now, operators }) => {
      const stores = { nodes: secrets, operators: await operators?.() };
      if (to === null) await pruneAuthorities(stores, 'ca');
      const names = [...Object.keys(bundles), ...nodes.map(({ name }) => `server-${name}`)];
      const make = async (): Promise<SecretSet> =>
        new Map([
          ...(await generateServerCertificates(stores, service, nodes, now)),
          ...keys.map(({ name, generate }) => [name, generate()] as const),
        ]);
      return writeStage(secrets, { names, bundles, make }, { from: stageNamed(from), to: stageNamed(to) });
    },
  );
}

/** Replaces the expired certificates of a rotation from `createServerRotation`. */
export function createExpirySupport(rotation: Rotation, unit: string): CertificateSupport {
  return {
    // During a rotation, members may still use the old set, of which only a copy is stored.
    isCertificate: (name) => /^((renewal-old-)?ca$|server-)/.test(name),
    reissue: (secrets, context) => writeAllStages(rotation, secrets, context),
    units: [unit],
    issueForNames,
  };
}

/** Reads when the oldest CA in the secret `ca` expires, and with it the certificates that it signed. */
export const readAuthorityEnd: NonNullable<ApplicationAccess['membersEnd']> = async (_, secrets) => {
  if (secrets === undefined || !(await secrets.list()).includes('ca')) return null;
  return new Date(new X509Certificate((await secrets.read(['ca'])).get('ca') ?? '').validTo).toISOString();
};
