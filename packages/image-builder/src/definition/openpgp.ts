import { createHash, createPublicKey, type KeyObject, verify } from 'node:crypto';

/**
 * As much of OpenPGP (https://www.rfc-editor.org/rfc/rfc4880) as a detached signature needs: version 4, RSA,
 * SHA-2. Node.js does the arithmetic. Everything else counts as no signature.
 */
interface Packet {
  readonly tag: number;
  readonly body: Buffer;
}

const tags = { signature: 2, publicKey: 6, publicSubkey: 14 } as const;

/** By the numbers of section 9.4; the older ones (MD5, SHA-1) prove nothing any more. */
const digests: Readonly<Record<number, string>> = { 8: 'sha256', 9: 'sha384', 10: 'sha512' };

/** RSA, and RSA for signatures alone. */
const rsa: ReadonlySet<number | undefined> = new Set([1, 3]);

/** A publisher's public key, with the subkeys that it signs releases with. */
export interface PublisherKey {
  /** Of the primary key, 40 upper-case hexadecimal digits. */
  readonly fingerprint: string;
  readonly keys: readonly KeyObject[];
}

/** Reads a public key in ASCII armour; undefined where there is no RSA key in it. */
export function readPublisherKey(armoured: string): PublisherKey | undefined {
  const packets = packetsOf(unarmoured(Buffer.from(armoured)));
  const [primary] = packets.filter(({ tag }) => tag === tags.publicKey);
  if (primary === undefined) return undefined;
  const all = packets.filter(({ tag }) => tag === tags.publicKey || tag === tags.publicSubkey);
  const keys = all.flatMap(({ body }) => rsaKey(body) ?? []);
  return keys.length === 0 ? undefined : { fingerprint: fingerprintOf(primary.body), keys };
}

/**
 * Reads only the primary key with this fingerprint. Subkeys are ignored: their binding signatures are not verified, so the server
 * of a downloaded key could add its own.
 */
export function readPinnedKey(downloaded: Buffer, fingerprint: string): PublisherKey | undefined {
  const primary = packetsOf(unarmoured(downloaded)).find(
    ({ tag, body }) => tag === tags.publicKey && body.length <= 0xffff && fingerprintOf(body) === fingerprint,
  );
  const key = primary && rsaKey(primary.body);
  return key && { fingerprint, keys: [key] };
}

/** Whether one of the publisher's keys signed the document. The signature may be binary or in ASCII armour. */
export function isSignedBy({ keys }: PublisherKey, document: Buffer, signature: Buffer): boolean {
  const signatures = packetsOf(unarmoured(signature)).filter(({ tag }) => tag === tags.signature);
  return signatures.some(({ body }) => keys.some((key) => isSignature(body, document, key)));
}

/** Section 5.2.3: version, type, algorithms, two lists of subpackets of which the first is signed, two bytes, the number. */
function isSignature(body: Buffer, document: Buffer, key: KeyObject): boolean {
  const [version, type, algorithm, hash] = body;
  const digest = digests[hash ?? 0];
  // Type 0 signs a document as it is.
  if (version !== 4 || type !== 0 || !rsa.has(algorithm) || digest === undefined) return false;
  if (body.length < 6) return false;
  const signedLength = 6 + body.readUInt16BE(4);
  if (body.length < signedLength + 2) return false;
  const restAt = signedLength + 2 + body.readUInt16BE(signedLength) + 2;
  const [number] = numbersAt(body, restAt);
  if (number === undefined) return false;
  const trailer = Buffer.from([4, 0xff, 0, 0, 0, 0]);
  trailer.writeUInt32BE(signedLength, 2);
  const signed = Buffer.concat([document, body.subarray(0, signedLength), trailer]);
  const length = (key.asymmetricKeyDetails?.modulusLength ?? 0) / 8;
  // Zeros at the front of a number are not written, and RSA wants them.
  if (number.length > length) return false;
  return verify(digest, signed, key, Buffer.concat([Buffer.alloc(length - number.length), number]));
}

/** Section 5.5.2: version, time, algorithm, modulus, exponent. */
function rsaKey(body: Buffer): KeyObject | undefined {
  if (body[0] !== 4 || !rsa.has(body[5])) return undefined;
  const [n, e] = numbersAt(body, 6);
  if (n === undefined || e === undefined) return undefined;
  const jwk = { kty: 'RSA', n: n.toString('base64url'), e: e.toString('base64url') };
  return createPublicKey({ key: jwk, format: 'jwk' });
}

/** Section 12.2. */
function fingerprintOf(body: Buffer): string {
  const head = Buffer.from([0x99, 0, 0]);
  head.writeUInt16BE(body.length, 1);
  return createHash('sha1').update(head).update(body).digest('hex').toUpperCase();
}

/** Section 3.2: each number has its length in bits before it. */
function numbersAt(body: Buffer, start: number): readonly Buffer[] {
  const numbers: Buffer[] = [];
  for (let at = start; at + 2 <= body.length;) {
    const end = at + 2 + Math.ceil(body.readUInt16BE(at) / 8);
    if (end > body.length) break;
    numbers.push(body.subarray(at + 2, end));
    at = end;
  }
  return numbers;
}

/** Section 4.2. What is cut short or has a length that only streams have ends the list. */
function packetsOf(bytes: Buffer): readonly Packet[] {
  const packets: Packet[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0;
    const length = first < 0x80 ? undefined : lengthAt(bytes, at);
    if (length === undefined || length.end > bytes.length) break;
    const tag = (first & 0x40) === 0 ? (first >> 2) & 0x0f : first & 0x3f;
    packets.push({ tag, body: bytes.subarray(length.start, length.end) });
    at = length.end;
  }
  return packets;
}

interface Span {
  readonly start: number;
  readonly end: number;
}

function lengthAt(bytes: Buffer, at: number): Span | undefined {
  const first = bytes[at] ?? 0;
  const span = (size: number, length: number): Span => ({
    start: at + 1 + size,
    end: at + 1 + size + length,
  });
  if ((first & 0x40) === 0) {
    const size = [1, 2, 4][first & 0x03];
    return size === undefined || at + 1 + size > bytes.length
      ? undefined
      : span(size, bytes.readUIntBE(at + 1, size));
  }
  const [one = 0, two = 0] = bytes.subarray(at + 1);
  if (one < 192) return span(1, one);
  if (one < 224) return span(2, (one - 192) * 256 + two + 192);
  return one === 255 && at + 6 <= bytes.length ? span(5, bytes.readUInt32BE(at + 2)) : undefined;
}

/** Section 6.2: headers, an empty line, base64, and a checksum that starts with `=`, which TLS and the signature make needless. */
function unarmoured(bytes: Buffer): Buffer {
  if ((bytes[0] ?? 0) >= 0x80) return bytes;
  const [, inside] =
    /-----BEGIN PGP [A-Z ]+-----([\s\S]*?)-----END PGP /.exec(bytes.toString('latin1')) ?? [];
  const lines = (inside ?? '').split('\n').map((line) => line.trim());
  const body = lines.slice(lines.indexOf('', 1)).filter((line) => !line.startsWith('='));
  return Buffer.from(body.join(''), 'base64');
}
