import { KeyObject, webcrypto } from 'node:crypto';

/** A self-signed certificate and its key, as PEM. */
export interface EndpointCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Returns a function that issues one certificate for each address. The keys stay in memory. */
export function createCertificates(): (address: string) => Promise<EndpointCertificate> {
  const issued = new Map<string, Promise<EndpointCertificate>>();
  return (address) => {
    const certificate = issued.get(address) ?? issueCertificate(address);
    issued.set(address, certificate);
    return certificate;
  };
}

async function issueCertificate(address: string): Promise<EndpointCertificate> {
  const { SubjectAlternativeNameExtension, X509CertificateGenerator } = await import('./x509.js');
  const signingAlgorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const keys = await webcrypto.subtle.generateKey(signingAlgorithm, true, ['sign', 'verify']);
  // Older clients compare an address only with DNS names.
  const names = (['ip', 'dns'] as const).map((type) => ({ type, value: address }));
  const extensions = [new SubjectAlternativeNameExtension(names)];
  const certificate = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=local cloud',
    keys,
    signingAlgorithm,
    extensions,
  });
  const key = KeyObject.from(keys.privateKey).export({ type: 'pkcs8', format: 'pem' });
  return { cert: `${certificate.toString('pem')}\n`, key };
}
