import { mkdir, open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ByteSink } from '../ask/receive-snapshot.js';

/** A stored snapshot. It is read in pieces, because it may not fit into memory. */
export interface StoredFile extends AsyncDisposable {
  /** The file size in bytes. */
  readonly size: number;
  /** Reads `length` bytes at an offset, or fewer at the end of the file. */
  read(at: number, length: number): Promise<Buffer>;
  /** Streams the whole file. */
  bytes(): AsyncIterable<Uint8Array>;
}

/** Where snapshots are kept. */
export interface SnapshotStore {
  /** Stores the bytes that `fill` writes as a snapshot. It becomes visible under `name` only after all of it is durably stored. */
  keep(name: string, fill: (sink: ByteSink) => Promise<void>): Promise<void>;
  /** Opens the snapshot with this name, or returns null if there is none. */
  open(name: string): Promise<StoredFile | null>;
  discard(name: string): Promise<void>;
}

/**
 * Stores snapshots as files that end in `suffix`. Only the owner may read them, because they contain all of a service's data, including
 * secrets. A file is synced before it gets its final name.
 */
export function snapshotFolder(folder: string, suffix: string): SnapshotStore {
  const pathOf = (name: string): string => join(folder, `${checked(name)}${suffix}`);
  return {
    keep: async (name, fill) => {
      const path = pathOf(name);
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const partial = `${path}.partial-${String(process.pid)}`;
      const file = await open(partial, 'w', 0o600);
      try {
        await fill({
          write: async (chunk) => {
            await file.writeFile(chunk);
          },
        });
        await file.sync();
        await file.close();
        await rename(partial, path);
      } catch (error) {
        await file.close();
        await rm(partial, { force: true });
        throw error;
      }
    },
    open: async (name) => {
      const file = await open(pathOf(name), 'r').catch((error: unknown) => {
        if (isAbsence(error)) return null;
        throw error;
      });
      if (file === null) return null;
      return {
        size: (await file.stat()).size,
        read: async (at, length) => {
          const { bytesRead, buffer } = await file.read(Buffer.alloc(length), 0, length, at);
          return buffer.subarray(0, bytesRead);
        },
        bytes: () => file.createReadStream({ start: 0, autoClose: false }) as AsyncIterable<Uint8Array>,
        [Symbol.asyncDispose]: () => file.close(),
      };
    },
    discard: (name) => rm(pathOf(name), { force: true }),
  };
}

function checked(name: string): string {
  if (/^[\w-][\w.-]{0,200}$/.test(name)) return name;
  throw new Error(`"${name}" cannot be the name of a snapshot`);
}

function isAbsence(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
