import { BuildRefused } from '../build-refused.js';
import type { LockedFile } from '../definition/source-lock.js';
import type { FileSignature, PublishedRelease } from '../definition/source.js';
import { fetchUrl } from './fetch-url.js';
import { isSignedBy, readPinnedKey, readPublisherKey } from '../definition/openpgp.js';

/** Download limits for checksum lists and signatures, which are only a few kilobytes. */
const limits = { answerMs: 10_000, silenceMs: 30_000, bytes: 1024 * 1024 };

/**
 * Reads an upstream file's checksum from the publisher's list, after verifying the list's signature, and compares it with the lock. Throws
 * `Unreachable`, or {@link BuildRefused} with a message that begins with `place`.
 */
export async function checksumOf(
  release: PublishedRelease,
  place: string,
  { locked, signal }: { readonly locked?: LockedFile | undefined; readonly signal?: AbortSignal | undefined },
): Promise<LockedFile> {
  const { url, checksums, signature, fileSignature } = release;
  const refused = (field: string, why: string): BuildRefused =>
    new BuildRefused('source', `${place}.${field}: ${why}: not used.`);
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
  if (sha256 === undefined) throw refused('checksums', `${checksums} has no SHA-256 for ${name}`);
  if (locked !== undefined && locked.sha256 !== sha256) {
    const before = `${locked.sha256} is locked, according to ${locked.accordingTo}`;
    throw refused('url', `${checksums} has SHA-256 ${sha256} for ${name}, but ${before}`);
  }
  return locked ?? { sha256, accordingTo: `${checksums}, ${signer}` };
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

/** Finds a file's checksum in `sha256sum` output, in text or binary mode. Returns undefined if it is missing or ambiguous. Pure. */
export function checksumIn(list: string, name: string): string | undefined {
  // Some publishers provide one checksum file per download, which contains only the checksum and no file name.
  if (/^[0-9a-fA-F]{64}$/.test(list.trim())) return list.trim().toLowerCase();
  const found = list.split('\n').flatMap((line) => {
    const [, sha256, file] = /^([0-9a-fA-F]{64}) [ *](?:\.\/)?(.+?)\r?$/.exec(line) ?? [];
    return sha256 === undefined || file !== name ? [] : [sha256.toLowerCase()];
  });
  return new Set(found).size === 1 ? found[0] : undefined;
}
