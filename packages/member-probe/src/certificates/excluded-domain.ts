// This import must come first, because the certificate library needs its reflection metadata when it loads.
import 'reflect-metadata';
import { X509Certificate } from '@peculiar/x509';

/** The OID of the X.509 name constraints extension: https://www.rfc-editor.org/rfc/rfc5280#section-4.2.1.10 */
const nameConstraints = '2.5.29.30';

/** The ASN.1 tags that the name constraints extension uses. */
const tags = { sequence: 0x30, excluded: 0xa1, dnsName: 0x82 } as const;

/**
 * The extension of a CA certificate that invalidates every certificate for this domain or a host in it. It is plain data,
 * because the certificate library's types need the DOM's and must stay out of the published declarations.
 */
export function excludedDomain(domain: string): { readonly type: string; readonly value: Buffer } {
  return { type: nameConstraints, value: exclusionOf(domain) };
}

/** Whether a CA certificate (PEM) excludes exactly this domain. */
export function excludesDomain(certificate: string, domain: string): boolean {
  const found = new X509Certificate(certificate).getExtension(nameConstraints);
  return found !== null && exclusionOf(domain).equals(Buffer.from(found.value));
}

function exclusionOf(domain: string): Buffer {
  const name = element(tags.dnsName, Buffer.from(domain, 'ascii'));
  return element(tags.sequence, element(tags.excluded, element(tags.sequence, name)));
}

/** Encodes a DER element with a one-byte length, up to 127. No cluster's domain is longer. */
function element(tag: number, content: Buffer): Buffer {
  if (content.length > 127) throw new RangeError(`${String(content.length)} bytes are too long for a domain`);
  return Buffer.concat([Buffer.from([tag, content.length]), content]);
}
