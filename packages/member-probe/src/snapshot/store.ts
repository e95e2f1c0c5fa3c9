import { mkdir, open, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { SnapshotKey } from '@moult/service';
import type { ByteSink } from '../ask/receive-snapshot.js';
import { openEncrypted, readHeader, writeEncrypted } from './encryption.js';
import { openStoredFile, type StoredFile } from './stored-file.js';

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
 * secrets. With `findKey`, they are encrypted. A file is synced before it gets its final name.
 */
export function snapshotFolder(
  folder: string,
  suffix: string,
  findKey?: () => Promise<SnapshotKey>,
): SnapshotStore {
  const pathOf = (name: string): string => join(folder, `${checked(name)}${suffix}`);
  return {
    keep: async (name, fill) => {
      const path = pathOf(name);
      const key = await findKey?.();
      await mkdir(folder, { recursive: true, mode: 0o700 });
      const partial = `${path}.partial-${String(process.pid)}`;
      const file = await open(partial, 'w', 0o600);
      try {
        const sink: ByteSink = { write: (chunk) => file.writeFile(chunk) };
        await (key === undefined ? fill(sink) : writeEncrypted(sink, key, fill));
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
      const path = pathOf(name);
      const readKey = async (): Promise<Uint8Array> => {
        if (findKey === undefined) throw new Error(`${path} is encrypted, and this store has no key.`);
        return (await findKey()).secret;
      };
      const file = await openStoredFile(path).catch((error: unknown) => {
        if (isAbsence(error)) return null;
        throw error;
      });
      return file === null ? null : decryptIfEncrypted(file, path, readKey);
    },
    discard: (name) => rm(pathOf(name), { force: true }),
  };
}

/** Reads the key that an encrypted snapshot names. */
type ReadKey = (location: SnapshotKey['location']) => Promise<Uint8Array>;

/** Opens the content of a snapshot file, whether it is encrypted or not. Rejects with `SnapshotDamaged` if it cannot be decrypted. */
export async function openSnapshot(path: string, readKey: ReadKey): Promise<StoredFile> {
  return decryptIfEncrypted(await openStoredFile(path), path, readKey);
}

/** Where the key of a snapshot file is stored. Null if the file is not encrypted. */
export async function readKeyLocation(path: string): Promise<SnapshotKey['location'] | null> {
  await using file = await openStoredFile(path);
  return (await readHeader(file, path))?.location ?? null;
}

async function decryptIfEncrypted(file: StoredFile, path: string, readKey: ReadKey): Promise<StoredFile> {
  try {
    const header = await readHeader(file, path);
    if (header === null) return file;
    return await openEncrypted(file, path, { header, secret: await readKey(header.location) });
  } catch (error) {
    await file[Symbol.asyncDispose]();
    throw error;
  }
}

function checked(name: string): string {
  if (/^[\w-][\w.-]{0,200}$/.test(name)) return name;
  throw new Error(`"${name}" cannot be the name of a snapshot`);
}

function isAbsence(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === 'ENOENT';
}
