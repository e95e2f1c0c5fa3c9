// This import must come first, because the certificate library needs its reflection metadata when it loads.
import 'reflect-metadata';
import { webcrypto } from 'node:crypto';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  Extension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PemConverter,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  type X509CertificateCreateSelfSignedParams,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { excludedDomain } from './excluded-domain.js';

/** Keys use ECDSA P-256, which every version of Go and Node.js supports, and which takes a millisecond to generate. */
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** The validity period of a certificate. */
export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** The subject of a certificate. */
export interface Subject {
  /** The common name, which etcd uses as the user name. Null omits it, as etcd's JSON gateway requires if authentication is enabled. */
  readonly name: string | null;
  readonly dns: readonly string[];
  readonly ips: readonly string[];
  /** The extended key usages. A member needs both, because it is a client and a server of its peers. */
  readonly uses: readonly ('server' | 'client')[];
}

/** A certificate authority (CA). */
export interface Authority {
  /** Its certificate, PEM. */
  readonly certificate: string;
  /** The expiry of its certificate. */
  readonly notAfter: Date;
  /** Issues a new key and certificate as one PEM text, key first. The validity defaults to the CA's. */
  issue(subject: Subject, validity?: Validity): Promise<string>;
}

type Key = webcrypto.CryptoKey;

const uses = { server: ExtendedKeyUsage.serverAuth, client: ExtendedKeyUsage.clientAuth } as const;

/** Creates an ephemeral CA. Its key exists only in this object, so nothing can be signed with it later. */
export async function createEphemeralAuthority(name: string, validity: Validity): Promise<Authority> {
  const { certificate, keys } = await makeAuthority(name, validity, 'forgotten');
  return signingWith(certificate, keys.privateKey);
}

/**
 * Creates a CA for storage: key and certificate in one PEM text, which `readAuthority` reads. `excludes`: a domain for whose hosts verifiers reject this
 * CA's certificates. `uri`: the CA's identity in a service mesh.
 */
export async function createStoredAuthority(
  name: string,
  validity: Validity,
  { excludes, uri }: { readonly excludes?: string; readonly uri?: string } = {},
): Promise<string> {
  const { certificate, keys } = await makeAuthority(name, validity, 'kept', [
    ...(excludes === undefined ? [] : [criticalExtension(excludedDomain(excludes))]),
    ...(uri === undefined ? [] : [new SubjectAlternativeNameExtension([{ type: 'url', value: uri }])]),
  ]);
  return (await exportKey(keys.privateKey)) + pemText(certificate.toString('pem'));
}

function criticalExtension({ type, value }: ReturnType<typeof excludedDomain>): Extension {
  return new Extension(type, true, value);
}

/** Reissues a CA's certificate with the same key and a new validity. Certificates issued under either one verify against both. */
export async function extendKeptAuthority(text: string, validity: Validity): Promise<string> {
  const { certificate, key, signs } = await readKept(text);
  // The library declares the DOM's CryptoKey, which Node's types do not define.
  const publicKey = await certificate.publicKey.export(algorithm, ['verify']);
  const extended = await createSelfSigned(certificate.subjectName, validity, {
    privateKey: signs,
    publicKey,
  });
  return pemText(PemConverter.encode(key, 'PRIVATE KEY')) + pemText(extended.toString('pem'));
}

/** Reads a CA from the PEM text of `createStoredAuthority`. Rejects if the text is invalid. */
export async function readAuthority(text: string): Promise<Authority> {
  const { certificate, signs } = await readKept(text);
  return signingWith(certificate, signs);
}

async function readKept(
  text: string,
): Promise<{ readonly certificate: X509Certificate; readonly key: ArrayBuffer; readonly signs: Key }> {
  const [key, certificate] = PemConverter.decode(text);
  if (key === undefined || certificate === undefined) throw new Error('the CA lacks its key or certificate');
  const signs = await webcrypto.subtle.importKey('pkcs8', key, algorithm, false, ['sign']);
  return { certificate: new X509Certificate(certificate), key, signs };
}

async function makeAuthority(
  name: string,
  validity: Validity,
  key: 'kept' | 'forgotten',
  more: readonly Extension[] = [],
): Promise<{ readonly certificate: X509Certificate; readonly keys: webcrypto.CryptoKeyPair }> {
  const keys = await webcrypto.subtle.generateKey(algorithm, key === 'kept', ['sign', 'verify']);
  return { certificate: await createSelfSigned([{ CN: [name] }], validity, keys, more), keys };
}

async function createSelfSigned(
  name: NonNullable<X509CertificateCreateSelfSignedParams['name']>,
  validity: Validity,
  keys: webcrypto.CryptoKeyPair,
  more: readonly Extension[] = [],
): Promise<X509Certificate> {
  return X509CertificateGenerator.createSelfSigned({
    ...validity,
    name,
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
      await SubjectKeyIdentifierExtension.create(keys.publicKey),
      ...more,
    ],
  });
}

function signingWith(own: X509Certificate, signingKey: Key): Authority {
  const { notBefore, notAfter } = own;
  return {
    certificate: pemText(own.toString('pem')),
    notAfter,
    issue: async (subject, validity = { notBefore, notAfter }) => {
      const pair = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
      const certificate = await X509CertificateGenerator.create({
        ...validity,
        subject: [subject.name === null ? { O: ['moult'] } : { CN: [subject.name] }],
        issuer: own.subjectName,
        publicKey: pair.publicKey,
        signingKey,
        signingAlgorithm: algorithm,
        extensions: [
          new BasicConstraintsExtension(false, undefined, true),
          new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
          new ExtendedKeyUsageExtension(subject.uses.map((use) => uses[use])),
          ...(subject.dns.length + subject.ips.length === 0 ? [] : [namesOf(subject)]),
          await AuthorityKeyIdentifierExtension.create(own.publicKey),
        ],
      });
      return (await exportKey(pair.privateKey)) + pemText(certificate.toString('pem'));
    },
  };
}

async function exportKey(key: Key): Promise<string> {
  return pemText(PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY'));
}

function namesOf({ dns, ips }: Subject): SubjectAlternativeNameExtension {
  return new SubjectAlternativeNameExtension([
    ...dns.map((value) => ({ type: 'dns', value }) as const),
    ...ips.map((value) => ({ type: 'ip', value }) as const),
  ]);
}

function pemText(text: string): string {
  return `${text.trim()}\n`;
}
