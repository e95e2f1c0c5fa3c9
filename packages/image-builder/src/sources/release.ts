import { createHash } from 'node:crypto';
import { BuildRefused } from '../build-refused.js';
import type { LockedFile } from '../definition/source-lock.js';
import type { FileSignature, PublishedRelease } from '../definition/source.js';
import { fetchUrl } from './fetch-url.js';
import type { SourcePlace } from './place.js';
import { isSignedBy, readPinnedKey, readPublisherKey } from '../definition/openpgp.js';

/** Download limits for checksum lists and signatures, which are only a few kilobytes. */
const limits = { answerMs: 10_000, silenceMs: 30_000, bytes: 1024 * 1024 };

/** The checksum that a publisher lists. Apache's projects list only a SHA-512. */
export type ListedChecksum = LockedFile | { readonly sha512: string; readonly accordingTo: string };

/**
 * Reads an upstream file's checksum from the publisher's list, after verifying the list's signature, and compares a SHA-256 with the lock.
 * Throws `Unreachable`, or {@link BuildRefused} with a message that begins with the field's place.
 */
export async function fetchChecksum(
  release: PublishedRelease,
  place: SourcePlace,
  { locked, signal }: { readonly locked?: LockedFile | undefined; readonly signal?: AbortSignal | undefined },
): Promise<ListedChecksum> {
  const { url, checksums, signature, fileSignature } = release;
  const refused = (field: string, why: string): BuildRefused =>
    new BuildRefused('source', `${place.locate(`release.${field}`)}: ${why}: not used.`);
  const list = await fetchUrl({ url: checksums }, signal, limits);
  let signer =
    fileSignature === undefined
      ? 'not signed'
      : `file signed with ${[fileSignature.fingerprint, ...(fileSignature.otherFingerprints ?? [])].join(' or ')}`;
  if (signature !== undefined) {
    const key = readPublisherKey(signature.key);
    if (key === undefined) throw refused('signature.key', 'it is not an RSA public key');
    const bytes = await fetchUrl(signature, signal, limits);
    if (!isSignedBy(key, list, bytes))
      throw refused(
        'signature',
        `${signature.url} is not a valid signature of ${checksums} by ${key.fingerprint}`,
      );
    signer = `signed with ${key.fingerprint}`;
  }
  const name = decodeURIComponent(new URL(url).pathname.split('/').at(-1) ?? '');
  const sha256 = checksumIn(list.toString('utf8'), name);
  const accordingTo = `${checksums}, ${signer}`;
  if (sha256 === undefined) {
    const sha512 = checksumIn(list.toString('utf8'), name, 512);
    if (sha512 === undefined)
      throw refused('checksums', `${checksums} has no SHA-256 or SHA-512 for ${name}`);
    return { sha512, accordingTo };
  }
  if (locked !== undefined && locked.sha256 !== sha256) {
    const before = `${locked.sha256} is locked, according to ${locked.accordingTo}`;
    throw refused('url', `${checksums} has SHA-256 ${sha256} for ${name}, but ${before}`);
  }
  return locked ?? { sha256, accordingTo };
}

/**
 * Verifies a download against the publisher's SHA-512 and against the lock, and returns its SHA-256. Throws {@link BuildRefused} with a
 * message that begins with `place`.
 */
export function verifySha512(
  content: Buffer,
  { url, sha512 }: { readonly url: string; readonly sha512: string },
  { place, locked }: { readonly place: string; readonly locked: LockedFile | undefined },
): string {
  const refused = (why: string): BuildRefused => new BuildRefused('source', `${place}: ${why}: not used.`);
  const found = createHash('sha512').update(content).digest('hex');
  if (found !== sha512) throw refused(`${url} has SHA-512 ${found}, its publisher lists ${sha512}`);
  const sha256 = createHash('sha256').update(content).digest('hex');
  if (locked !== undefined && locked.sha256 !== sha256)
    throw refused(
      `${url} has SHA-256 ${sha256}, but ${locked.sha256} is locked, according to ${locked.accordingTo}`,
    );
  return sha256;
}

/** Verifies the signature of a downloaded file. Throws {@link BuildRefused} with a sentence that begins with `place`, or `Unreachable`. */
export async function verifyFileSignature(
  content: Buffer,
  { url, keyUrl, fingerprint, otherFingerprints = [] }: FileSignature,
  { place, signal }: { readonly place: string; readonly signal?: AbortSignal | undefined },
): Promise<void> {
  const refused = (why: string): BuildRefused => new BuildRefused('source', `${place}: ${why}: not used.`);
  const downloaded = await fetchUrl({ url: keyUrl }, signal, limits);
  // A project's KEYS file has one armoured block for each key.
  const blocks = downloaded.toString('latin1').split(/(?=-----BEGIN PGP PUBLIC KEY BLOCK-----)/);
  const keys = [fingerprint, ...otherFingerprints].flatMap((one) =>
    blocks.flatMap((block) => readPinnedKey(Buffer.from(block, 'latin1'), one)?.keys ?? []),
  );
  const key = { fingerprint, keys };
  if (keys.length === 0) throw refused(`${keyUrl} has no RSA key with the fingerprint ${fingerprint}`);
  if (!isSignedBy(key, content, await fetchUrl({ url }, signal, limits)))
    throw refused(`${url} is not a valid signature of the file by ${fingerprint}`);
}

/**
 * Finds a file's checksum in the output of `sha256sum` or `sha512sum`, in text or binary mode, or of `gpg --print-md`. Returns undefined if
 * it is missing or ambiguous. Pure.
 */
export function checksumIn(list: string, name: string, bits: 256 | 512 = 256): string | undefined {
  const isChecksum = (text: string): boolean => text.length === bits / 4 && /^[0-9a-f]+$/i.test(text);
  // Some publishers provide one checksum file per download, which contains only the checksum and no file name.
  if (isChecksum(list.trim())) return list.trim().toLowerCase();
  const lines = list.matchAll(/^(?<digits>[0-9a-f]+) [ *](?:\.\/)?(?<file>.+)$/gim);
  // GnuPG prints the name first, then groups of digits that continue on indented lines.
  const blocks = list.matchAll(/^(?:\.\/)?(?<file>[^\s:]+):(?<digits>(?:(?:\r?\n)? +[0-9A-F]+)+)/gm);
  const found = [...lines, ...blocks]
    .filter(({ groups }) => groups?.['file'] === name)
    .map(({ groups }) => (groups?.['digits'] ?? '').replaceAll(/\s/g, '').toLowerCase())
    .filter(isChecksum);
  return new Set(found).size === 1 ? found[0] : undefined;
}
