import { randomBytes } from 'node:crypto';
import { link, open, rename, rm, stat, statfs, truncate } from 'node:fs/promises';
import { dirname } from 'node:path';
import { HostCommandFailed, runHostCommand } from './host-command.js';
import { followSize } from './loop.js';
import type { UnwrittenBlocks } from './port.js';

/** How much of each end of new space is random. Signatures of file systems and partition tables lie there; the rest stays sparse. */
const randomEdgeBytes = 16 * 2 ** 20;

/** Extends a volume file to a size. Its existing bytes are unchanged. */
export async function extend(
  file: string,
  sizeGiB: number,
  unwritten: UnwrittenBlocks = 'zeros',
): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    const [from, to] = [(await handle.stat()).size, sizeGiB * 2 ** 30];
    await handle.truncate(to);
    if (unwritten === 'zeros' || to <= from) return;
    for (const position of [from, to - randomEdgeBytes]) {
      await handle.write(randomBytes(randomEdgeBytes), 0, randomEdgeBytes, position);
    }
  } finally {
    await handle.close();
  }
}

/** The time limit for copying a large volume on a slow disk. */
const copyTimeoutMs = 30 * 60_000;

/**
 * Copies a volume file atomically, as a reflink if the file system supports it and as a sparse copy otherwise. Rejects if the copy would
 * leave less than `reserveBytes` free, because a full disk breaks every program on the host.
 */
export async function copySparse(from: string, to: string, reserveBytes: number = 2 ** 30): Promise<void> {
  const [{ blocks }, { bavail, bsize }] = await Promise.all([stat(from), statfs(dirname(to))]);
  if (bavail * bsize - blocks * 512 < reserveBytes)
    throw new Error(`The host's disk has no room for a copy of ${from}.`);
  const partial = `${to}.partial`;
  await runHostCommand('cp', ['--reflink=auto', '--sparse=always', from, partial], {
    timeoutMs: copyTimeoutMs,
  });
  await rename(partial, to);
}

/** Hard-links an immutable file, or copies it if the target is on another file system. */
export async function linkOrCopy(from: string, to: string): Promise<void> {
  await link(from, to).catch((cause: unknown) => {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    // The target may already exist, because two stored images can share a snapshot.
    if (code === 'EEXIST') return undefined;
    if (code === 'EXDEV') return copySparse(from, to);
    throw cause;
  });
}

/** Makes a point-in-time reflink copy of a volume, even during writes. Returns false if the file system has no reflinks. */
export async function copyShared(from: string, to: string): Promise<boolean> {
  const partial = `${to}.partial`;
  try {
    await runHostCommand('cp', ['--reflink=always', from, partial]);
  } catch (error) {
    if (!(error instanceof HostCommandFailed)) throw error;
    await rm(partial, { force: true });
    return false;
  }
  await rename(partial, to);
  return true;
}

/**
 * Force-detaches a volume that is in use. The kernel keeps a loop device alive until its last close, so the data moves to a new file and
 * the guest is left with a zero-size device on which all I/O fails. `chattr +i` comes first and blocks writes, so that the copy is
 * consistent.
 */
export async function cutOff(file: string, minor: number): Promise<void> {
  const torn = `${file}.torn-${minor}`;
  await runHostCommand('chattr', ['+i', file]);
  try {
    await copySparse(file, `${file}.kept`);
  } finally {
    await runHostCommand('chattr', ['-i', file]);
  }
  await rename(file, torn);
  await rename(`${file}.kept`, file);
  await truncate(torn, 0);
  await followSize(minor);
  await rm(torn);
}
