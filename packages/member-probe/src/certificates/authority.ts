// The certificate library finds its own parts by metadata that this defines; it must come first.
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

/** P-256: every version of Go and of Node.js speaks it, and a key is made in a millisecond. */
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;

/** From when to when certificates are good. */
export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** Whom a certificate is for. */
export interface Subject {
  /** Its common name, which etcd takes for the user; null for none, as its JSON gateway demands where members ask for a login. */
  readonly name: string | null;
  readonly dns: readonly string[];
  readonly ips: readonly string[];
  /** A member is both: it calls its peers and is called by them. */
  readonly uses: readonly ('server' | 'client')[];
}

/** Who signs certificates. */
export interface Authority {
  /** Its certificate, PEM. */
  readonly certificate: string;
  /** When it ends. */
  readonly notAfter: Date;
  /** A new key and a certificate for it, both in one PEM text, the key first. Good as long as the authority, unless said otherwise. */
  issue(subject: Subject, validity?: Validity): Promise<string>;
}

type Key = webcrypto.CryptoKey;

const uses = { server: ExtendedKeyUsage.serverAuth, client: ExtendedKeyUsage.clientAuth } as const;

/** Makes an authority that lives as long as this object: its key is in no file, so nobody can sign with it later. */
export async function newAuthority(name: string, validity: Validity): Promise<Authority> {
  const { certificate, keys } = await makeAuthority(name, validity, 'forgotten');
  return signingWith(certificate, keys.privateKey);
}

/**
 * Makes one whose key is kept: key and certificate in one PEM text, which `readAuthority` reads. `excludes`: a domain; a certificate of this
 * authority that names a host there is refused by whoever checks it. `uri`: its own name where it signs for a service mesh.
 */
export async function newKeptAuthority(
  name: string,
  validity: Validity,
  { excludes, uri }: { readonly excludes?: string; readonly uri?: string } = {},
): Promise<string> {
  const { certificate, keys } = await makeAuthority(name, validity, 'kept', [
    ...(excludes === undefined ? [] : [criticalExtension(excludedDomain(excludes))]),
    ...(uri === undefined ? [] : [new SubjectAlternativeNameExtension([{ type: 'url', value: uri }])]),
  ]);
  return (await keyText(keys.privateKey)) + pemText(certificate.toString('pem'));
}

function criticalExtension({ type, value }: ReturnType<typeof excludedDomain>): Extension {
  return new Extension(type, true, value);
}

/** The same authority with the same key, and another validity: certificates of either are good for whoever trusts the other. */
export async function extendKeptAuthority(text: string, validity: Validity): Promise<string> {
  const { certificate, key, signs } = await readKept(text);
  // The library declares the DOM's CryptoKey, which Node's types do not define.
  const publicKey = (await certificate.publicKey.export(algorithm, ['verify'])) as Key;
  const extended = await selfSigned(certificate.subjectName, validity, { privateKey: signs, publicKey });
  return pemText(PemConverter.encode(key, 'PRIVATE KEY')) + pemText(extended.toString('pem'));
}

/** The authority of such a text. Rejects when it is none. */
export async function readAuthority(text: string): Promise<Authority> {
  const { certificate, signs } = await readKept(text);
  return signingWith(certificate, signs);
}

async function readKept(
  text: string,
): Promise<{ readonly certificate: X509Certificate; readonly key: ArrayBuffer; readonly signs: Key }> {
  const [key, certificate] = PemConverter.decode(text);
  if (key === undefined || certificate === undefined)
    throw new Error('an authority without a key or certificate');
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
  return { certificate: await selfSigned([{ CN: [name] }], validity, keys, more), keys };
}

async function selfSigned(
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
      return (await keyText(pair.privateKey)) + pemText(certificate.toString('pem'));
    },
  };
}

async function keyText(key: Key): Promise<string> {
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
