import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';

/** The folder that keeps the disks and consoles of virtual machines. */
export const cache = join(import.meta.dirname, '../../../../.moult/vm');

/** Debian's suites by version. */
export const suites = { 12: 'bookworm', 13: 'trixie' } as const;

/** Installs QEMU for guests of this architecture, unless an earlier run did. */
export async function installQemu(architecture: 'amd64' | 'arm64'): Promise<void> {
  await execa('sh', [join(import.meta.dirname, 'install-tools.sh'), architecture]);
}

/** Returns the cached folder for these inputs. Otherwise it builds one, which replaces outdated and unfinished ones. */
export async function buildOnce(
  name: string,
  inputs: readonly string[],
  build: (output: string) => Promise<unknown>,
): Promise<string> {
  const folder = join(
    cache,
    `${name}-${createHash('sha256').update(inputs.join('\0')).digest('hex').slice(0, 12)}`,
  );
  if (existsSync(folder)) return folder;
  await mkdir(cache, { recursive: true, mode: 0o700 });
  for (const entry of await readdir(cache)) {
    if (entry.startsWith(name)) await rm(join(cache, entry), { recursive: true });
  }
  await mkdir(`${folder}.partial`);
  await build(`${folder}.partial`);
  await rename(`${folder}.partial`, folder);
  return folder;
}
