import type { Outcome } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import type { SshSession } from '../ssh/session.js';
import { guestAnswerSchema } from './protocol.js';
import { queryGuest } from './query-guest.js';
import { fileSystemSizeScript, growFileSystemScript } from './scripts/grow-file-system.js';

/** The sizes of a data volume, as its instance sees it, and of its file system. */
export interface FileSystemSize {
  readonly deviceBytes: number;
  readonly fileSystemBytes: number;
  readonly freeBytes: number;
}

const bytes = z.number().nonnegative();
const sizeSchema = z.object({ deviceBytes: bytes, fileSystemBytes: bytes, freeBytes: bytes }).nullable();

/** Measures an instance's data volume. Null if it is not mounted. Rejects if the instance does not answer. */
export function measureFileSystemSize(session: SshSession): Promise<FileSystemSize | null> {
  const query = { script: fileSystemSizeScript, arguments: [], schema: sizeSchema, deadlineMs: 10_000 };
  return queryGuest(session, query);
}

/** The timeout for growing a file system, which takes minutes for terabytes. */
const growMs = 600_000;

/**
 * Grows the file system of an instance's data volume, and restarts a failed service. `again`: the volume is still smaller than `bytes`.
 * `offline` stops the service meanwhile. Rejects if the instance does not answer.
 */
export function growFileSystem(
  session: SshSession,
  to: { readonly bytes: number; readonly mode: 'offline' | 'online' },
): Promise<Exclude<Outcome, { readonly kind: 'unknown' }>> {
  return queryGuest(session, {
    script: growFileSystemScript,
    arguments: [String(to.bytes), to.mode],
    schema: guestAnswerSchema,
    deadlineMs: growMs,
  });
}
