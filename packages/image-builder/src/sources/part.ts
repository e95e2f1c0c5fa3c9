import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ownerState, ownerText, parseOwner, thisProcess } from '@moult/aws/internal';

/** The marker in the name of a partial download, followed by the owning process. A finished download is named by its checksum only. */
const mark = '.part-of-';

/** Returns a temporary cache name that identifies this process, so that another build can remove the file once the process is dead. */
export function partName(what: string): string {
  return `${what}${mark}${ownerText(thisProcess())}`;
}

/**
 * Removes partial downloads of dead processes on this host and returns their names. Finished downloads and the files of other hosts that
 * share the cache are kept.
 */
export async function removeDeadParts(cacheDir: string): Promise<readonly string[]> {
  const names = await readdir(cacheDir).catch((error: unknown) => {
    // The cache directory does not exist before the first download.
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  });
  const dead = names.filter(isDead);
  for (const name of dead) await rm(join(cacheDir, name), { recursive: true, force: true });
  return dead;
}

function isDead(name: string): boolean {
  const at = name.lastIndexOf(mark);
  const owner = at < 0 ? undefined : parseOwner(name.slice(at + mark.length));
  return owner !== undefined && ownerState(owner) === 'dead';
}
