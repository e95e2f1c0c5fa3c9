import { constants } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { readFile as readWhole, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';

/** V8's maximum string length, 512 MiB. That is millions of operations, more than a check can process in its default minute. */
const maxFileBytes = constants.MAX_STRING_LENGTH;

/**
 * Reads a history or final-reads file. Rejects with an error that names the file if it is unreadable or larger than `maxBytes`. The size of
 * a regular file is checked before reading.
 */
export async function readFile(path: string, maxBytes: number = maxFileBytes): Promise<Uint8Array> {
  const found = await stat(path);
  if (found.size <= maxBytes) {
    // A pipe has no known length, so read one byte past the limit to detect oversized input.
    const piped = (): Promise<Buffer> => buffer(createReadStream(path, { end: maxBytes }));
    const bytes = found.isFile() ? await readWhole(path) : await piped();
    if (bytes.length <= maxBytes) return bytes;
  }
  throw new Error(
    `${path} is longer than ${String(maxBytes)} bytes, which is the limit; split it by keys, because each key is checked separately`,
  );
}
