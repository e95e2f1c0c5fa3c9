import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes snapshot files below a cluster's local folder, a second apart. */
export function saveLocalSnapshots(clusterFolder: string, names: readonly string[], from: Date): void {
  mkdirSync(join(clusterFolder, 'snapshots'), { recursive: true });
  for (const [at, name] of names.entries()) {
    const [path, seconds] = [
      join(clusterFolder, 'snapshots', withFullHash(name)),
      from.getTime() / 1000 + at,
    ];
    writeFileSync(path, 'data');
    utimesSync(path, seconds, seconds);
  }
}

/** Expands the short plan hash in a file name like `a1-kv-1.db` to its full length. */
export function withFullHash(name: string): string {
  return name.replace(/\b[a-f]\d(?=-)/, (short) => short.repeat(32));
}
