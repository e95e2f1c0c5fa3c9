import { readFile, stat } from 'node:fs/promises';

const mebibyte = 1024 * 1024;

/** Reads a file after checking that it is a regular file of at most `maxBytes`. Error messages are clauses for use in a longer sentence. */
export async function readLimited(path: string, maxBytes: number): Promise<Buffer> {
  await measureFile(path, maxBytes);
  return readFile(path);
}

/** Returns a file's size. Rejects if it is not a regular file or exceeds `maxBytes`. */
export async function measureFile(path: string, maxBytes: number): Promise<number> {
  const found = await stat(path);
  if (!found.isFile()) throw new Error('it is not a regular file');
  if (found.size > maxBytes) throw new Error(`it is longer than ${Math.floor(maxBytes / mebibyte)} MiB`);
  return found.size;
}
