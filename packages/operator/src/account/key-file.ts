import { parseHostKey, listPublicKeys, SshFailed } from '@moult/aws/internal';
import { readTextFile } from './read-text-file.js';

/** Size limit of a key file (MiB). A key has a few kilobytes. */
const longestKey = 1;

/** The content of a key file: a usable private key, or a key that requires an agent. */
export type KeyFile =
  | { readonly kind: 'private'; readonly privateKey: string; readonly publicHalf: string }
  | {
      /** `locked`: a private key that cannot be read, usually because it has a passphrase. */
      readonly kind: 'public' | 'locked' | 'no-key';
      readonly because: string;
      /** The public key, if the file or its `.pub` file contains it. */
      readonly publicHalf: string | null;
    };

/** Reads an operator's key file. Rejects if the file does not exist. */
export async function readKeyFile(path: string): Promise<KeyFile> {
  const text = await readTextFile(path, longestKey);
  try {
    const [publicHalf = ''] = await listPublicKeys({ kind: 'key', privateKey: text });
    return { kind: 'private', privateKey: text, publicHalf };
  } catch (error) {
    if (!(error instanceof SshFailed)) throw error;
    const because = error.message;
    const own = lineOf(text);
    if (own !== null) return { kind: 'public', because, publicHalf: own };
    const beside = await readTextFile(`${path}.pub`, longestKey).catch(() => '');
    const kind = /^-----BEGIN .*PRIVATE KEY-----/m.test(text) ? 'locked' : 'no-key';
    return { kind, because, publicHalf: lineOf(beside) };
  }
}

function lineOf(text: string): string | null {
  const found = parseHostKey(text);
  return found === undefined ? null : `${found.type} ${found.blob}`;
}
