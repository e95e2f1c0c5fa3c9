import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { sha256 } from '../definition/contents.js';
import { partName } from './part.js';

/** Reads a download from the cache by its checksum. Returns undefined if it is missing or corrupt. */
export async function readDownloadCache(cacheDir: string, checksum: string): Promise<Buffer | undefined> {
  const content = await readFile(join(cacheDir, checksum)).catch(() => undefined);
  return content === undefined || sha256(content) !== checksum ? undefined : content;
}

/** Pending cache writes by path. Two builds in one process may download the same source and would share a temporary file name. */
const keeping = new Map<string, Promise<void>>();

/** Stores a verified download under its checksum. Concurrent writers are harmless, because they write identical content. */
export function keepDownload(cacheDir: string, checksum: string, content: Buffer): Promise<void> {
  const path = join(cacheDir, checksum);
  const kept = keeping.get(path) ?? write(path, content).finally(() => keeping.delete(path));
  keeping.set(path, kept);
  return kept;
}

async function write(path: string, content: Buffer): Promise<void> {
  await mkdir(join(path, '..'), { recursive: true });
  const part = partName(path);
  await writeFile(part, content);
  await rename(part, path);
}
