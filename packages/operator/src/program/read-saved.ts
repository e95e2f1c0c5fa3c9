import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { savedText } from '@moult/rolling-upgrade';

/**
 * The text of a file that somebody named, whatever editor or shell saved it. Rejects with the system's error, and at once when
 * it is longer than `maxMiB`.
 */
export async function readSaved(path: string, maxMiB: number): Promise<string> {
  const maxBytes = maxMiB * 1024 * 1024;
  const found = await stat(path);
  if (found.size <= maxBytes) {
    // Nobody knows the length of a pipe: one byte more than allowed tells that it is too long.
    const piped = (): Promise<Buffer> => buffer(createReadStream(path, { end: maxBytes }));
    const bytes = found.isFile() ? await readFile(path) : await piped();
    if (bytes.length <= maxBytes) return savedText(bytes);
  }
  throw new Error(`${path} is longer than ${maxMiB} MiB, so it is another file`);
}
