import { createHash, createPublicKey, type KeyObject, verify } from 'node:crypto';

/**
 * An OpenPGP packet (https://www.rfc-editor.org/rfc/rfc4880). This module verifies only version 4 signatures with RSA and SHA-2,
 * using Node.js for the cryptography. Any other signature is treated as invalid.
 */
interface Packet {
  readonly tag: number;
  readonly body: Buffer;
}

const tags = { signature: 2, publicKey: 6, publicSubkey: 14 } as const;

const signatureTypes = { binary: 0, text: 1 } as const;

/** Hash algorithm ids from RFC 4880 section 9.4. MD5 and SHA-1 are omitted because they are broken. */
const digests: Readonly<Record<number, string>> = { 8: 'sha256', 9: 'sha384', 10: 'sha512' };

/** The algorithm ids of RSA and sign-only RSA. */
const rsa: ReadonlySet<number | undefined> = new Set([1, 3]);

/** A publisher's public key, with its signing subkeys. */
export interface PublisherKey {
  /** The primary key's fingerprint, as 40 upper-case hexadecimal digits. */
  readonly fingerprint: string;
  readonly keys: readonly KeyObject[];
}

/** Parses an ASCII-armoured public key; undefined if it contains no RSA key. */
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
export function isSignedBy(
  { keys }: PublisherKey,
  document: Buffer,
  signature: Buffer,
  type: 'binary' | 'text' = 'binary',
): boolean {
  const signatures = packetsOf(unarmoured(signature)).filter(
    ({ tag, body }) => tag === tags.signature && body[1] === signatureTypes[type],
  );
  return signatures.some(({ body }) => keys.some((key) => isSignature(body, document, key)));
}

/** Returns the signed text of a cleartext message (RFC 4880 section 7), or undefined unless the publisher signed it. */
export function readSignedText(key: PublisherKey, message: Buffer): string | undefined {
  const all = message
    .toString('latin1')
    .split('\n')
    .map((line) => line.trimEnd());
  const end = all.indexOf('-----BEGIN PGP SIGNATURE-----');
  const lines = all.slice(all.indexOf('') + 1, end).map((line) => line.replace(/^- /, ''));
  const signature = Buffer.from(all.slice(end).join('\n'));
  return isSignedBy(key, Buffer.from(lines.join('\r\n'), 'latin1'), signature, 'text')
    ? lines.join('\n')
    : undefined;
}

/**
 * Verifies one signature packet. Layout (RFC 4880 section 5.2.3): version, type, algorithms, hashed and unhashed subpackets, two digest
 * bytes, signature value.
 */
function isSignature(body: Buffer, document: Buffer, key: KeyObject): boolean {
  const [version, , algorithm, hash] = body;
  const digest = digests[hash ?? 0];
  if (version !== 4 || !rsa.has(algorithm) || digest === undefined) return false;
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
  // OpenPGP omits leading zeros, but RSA verification needs the full modulus length.
  if (number.length > length) return false;
  return verify(digest, signed, key, Buffer.concat([Buffer.alloc(length - number.length), number]));
}

/** Parses an RSA key packet. Layout (RFC 4880 section 5.5.2): version, time, algorithm, modulus, exponent. */
function rsaKey(body: Buffer): KeyObject | undefined {
  if (body[0] !== 4 || !rsa.has(body[5])) return undefined;
  const [n, e] = numbersAt(body, 6);
  if (n === undefined || e === undefined) return undefined;
  const jwk = { kty: 'RSA', n: n.toString('base64url'), e: e.toString('base64url') };
  return createPublicKey({ key: jwk, format: 'jwk' });
}

/** Computes a version 4 key fingerprint (RFC 4880 section 12.2). */
function fingerprintOf(body: Buffer): string {
  const head = Buffer.from([0x99, 0, 0]);
  head.writeUInt16BE(body.length, 1);
  return createHash('sha1').update(head).update(body).digest('hex').toUpperCase();
}

/** Parses multiprecision integers, each prefixed with its length in bits (RFC 4880 section 3.2). */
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

/** Splits bytes into packets (RFC 4880 section 4.2). Stops at a truncated packet or one with a partial or indeterminate length. */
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

/**
 * Decodes ASCII armour (RFC 4880 section 6.2). The checksum line, which starts with `=`, is ignored because TLS and the signature already
 * ensure integrity.
 */
function unarmoured(bytes: Buffer): Buffer {
  if ((bytes[0] ?? 0) >= 0x80) return bytes;
  const [, inside] =
    /-----BEGIN PGP [A-Z ]+-----([\s\S]*?)-----END PGP /.exec(bytes.toString('latin1')) ?? [];
  const lines = (inside ?? '').split('\n').map((line) => line.trim());
  const body = lines.slice(lines.indexOf('', 1)).filter((line) => !line.startsWith('='));
  return Buffer.from(body.join(''), 'base64');
}
