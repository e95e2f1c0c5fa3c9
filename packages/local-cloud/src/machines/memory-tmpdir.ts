import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runHostCommand } from './host-command.js';

/** A temporary folder for one command, which disposal removes. */
export interface MemoryTmpdir extends AsyncDisposable {
  /** Returns a command line that runs `command` in the same process, so that signals reach it. */
  readonly wrap: (command: readonly string[]) => readonly [program: string, ...args: string[]];
}

/** Below this much available memory (bytes), a root file system of about 400 MB could crowd out other work. */
const leastAvailableBytes = 2 * 2 ** 30;

/**
 * Gives a command a `TMPDIR` in memory. If memory is short or mounting is not permitted, the command keeps the usual one. The mount is
 * in the command's own namespace, so the kernel frees it even if the command is killed.
 */
export async function openMemoryTmpdir(
  availableBytes: number = process.availableMemory(),
): Promise<MemoryTmpdir> {
  const folder = await mkdtemp(join(tmpdir(), 'local-cloud-tmp-'));
  const mounting = ['--mount', 'sh', '-c', 'mount -t tmpfs tmpfs "$0" && exec "$@"', folder];
  const canMount = await runHostCommand('unshare', [...mounting, 'true']).then(
    () => true,
    () => false,
  );
  const isInMemory = canMount && availableBytes >= leastAvailableBytes;
  return {
    wrap: (command) =>
      isInMemory ? ['unshare', ...mounting, 'env', `TMPDIR=${folder}`, ...command] : ['env', ...command],
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
}
