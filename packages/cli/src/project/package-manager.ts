import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PackageManager } from './github-steps.js';

/** Detects a project's package manager from `packageManager` in its manifest, or else from its lock file. The default is npm. */
export function packageManagerOf(folder: string): PackageManager {
  const read = (name: string): string | null =>
    existsSync(join(folder, name)) ? readFileSync(join(folder, name), 'utf8') : null;
  const [, declared, major] = /"packageManager"\s*:\s*"(\w+)@(\d*)/.exec(read('package.json') ?? '') ?? [];
  if (declared === 'yarn') return { name: 'yarn', isClassic: major === '1' };
  if (declared !== undefined) return { name: declared === 'pnpm' ? 'pnpm' : 'npm' };
  const lock = read('pnpm-lock.yaml');
  const yarnLock = read('yarn.lock');
  if (lock === null)
    return yarnLock === null
      ? { name: 'npm' }
      : { name: 'yarn', isClassic: !yarnLock.includes('__metadata:') };
  // pnpm 8 writes version 6 of the lock file, which pnpm 10 does not read.
  return { name: 'pnpm', version: /lockfileVersion: ['"]?6\./.test(lock) ? 8 : 10 };
}
