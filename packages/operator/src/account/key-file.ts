import { parseHostKey, publicKeysOf, SshFailed } from '@moult/aws';
import { readSaved } from '../program/read-saved.js';

/** A key has some kilobytes; a file that is longer than this (MiB) is something else. */
const longestKey = 1;

/** A file with a key: one to log in with as it is, or one whose private half only an agent can use. */
export type KeyFile =
  | { readonly kind: 'private'; readonly privateKey: string; readonly publicHalf: string }
  | {
      /** `locked`: a private key that cannot be read, mostly for want of its passphrase. */
      readonly kind: 'public' | 'locked' | 'no-key';
      readonly because: string;
      /** As far as the file, or the `.pub` beside it, tells. */
      readonly publicHalf: string | null;
    };

/** Reads a key file of an operator. Rejects when there is none at the path. */
export async function readKeyFile(path: string): Promise<KeyFile> {
  const text = await readSaved(path, longestKey);
  try {
    const [publicHalf = ''] = await publicKeysOf({ kind: 'key', privateKey: text });
    return { kind: 'private', privateKey: text, publicHalf };
  } catch (error) {
    if (!(error instanceof SshFailed)) throw error;
    const because = error.message;
    const own = lineOf(text);
    if (own !== null) return { kind: 'public', because, publicHalf: own };
    const beside = await readSaved(`${path}.pub`, longestKey).catch(() => '');
    const kind = /^-----BEGIN .*PRIVATE KEY-----/m.test(text) ? 'locked' : 'no-key';
    return { kind, because, publicHalf: lineOf(beside) };
  }
}

function lineOf(text: string): string | null {
  const found = parseHostKey(text);
  return found === undefined ? null : `${found.type} ${found.blob}`;
}
