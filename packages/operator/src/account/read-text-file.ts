import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { decodeText } from '@moult/service/internal';

/** Reads a user's text file, whichever editor or shell encoded it. Rejects with the system's error, or early if the file exceeds `maxMiB`. */
export async function readTextFile(path: string, maxMiB: number): Promise<string> {
  const maxBytes = maxMiB * 1024 * 1024;
  const found = await stat(path);
  if (found.size <= maxBytes) {
    // A pipe has no known size, so read one byte more than the limit.
    const piped = (): Promise<Buffer> => buffer(createReadStream(path, { end: maxBytes }));
    const bytes = found.isFile() ? await readFile(path) : await piped();
    if (bytes.length <= maxBytes) return decodeText(bytes);
  }
  throw new Error(`${path} is longer than ${maxMiB} MiB; check the path`);
}
