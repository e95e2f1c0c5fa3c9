import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { keepUnknownKeys, type ParsedRecord, tryParseRecord } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { BuildRefused } from '../build-refused.js';

/** The name of the lock file, which is stored beside `image.ts` and should be committed. */
export const lockName = 'sources.lock.json';

/** The checksum of an upstream file, recorded at its first download. */
export interface LockedFile {
  readonly sha256: string;
  /** Where the checksum came from. Informational only. */
  readonly accordingTo: string;
}

/** The locked checksums of a definition's upstream files, including those of other service versions. */
export interface SourceLock {
  readonly path: string;
  /** Checksums by download URL, which differs for each version. */
  readonly files: Readonly<Record<string, LockedFile>>;
}

const schema = z.object({
  version: z.literal(1),
  files: z.record(
    z.string(),
    z.object({
      sha256: z.string().regex(/^[0-9a-f]{64}$/, 'must be 64 hexadecimal digits'),
      accordingTo: z.string(),
    }),
  ),
});

/** Reads a folder's lock file; a missing file is an empty lock. Throws {@link BuildRefused} if it cannot be read. */
export async function readLock(folder: string): Promise<SourceLock> {
  const path = join(folder, lockName);
  return { path, files: (await readStored(path))?.value.files ?? {} };
}

async function readStored(path: string): Promise<ParsedRecord<Pick<SourceLock, 'files'>> | null> {
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw unreadable(path, errorMessage(error), error);
  });
  if (text === null) return null;
  let parsed;
  try {
    parsed = tryParseRecord(path, text.replace(/^\uFEFF/, ''), schema);
  } catch (cause) {
    throw new BuildRefused('definition', errorMessage(cause), { cause });
  }
  if (parsed.kind === 'damaged') throw unreadable(path, parsed.because);
  return parsed;
}

function unreadable(path: string, because: string, cause?: unknown): BuildRefused {
  return new BuildRefused(
    'definition',
    `${path}: it cannot be read: ${because}. Restore it from version control.`,
    { cause },
  );
}

/** Adds files to the lock file. Entries of other versions are kept, so that rebuilding those uses the same files. So are unknown keys. */
export async function writeLock({ path, files }: SourceLock, added: SourceLock['files']): Promise<void> {
  const all = Object.entries({ ...files, ...added });
  const sorted = Object.fromEntries(all.sort(([one], [other]) => (one < other ? -1 : 1)));
  const next = keepUnknownKeys({ version: 1, files: sorted }, await readStored(path), ['sha256']);
  const part = `${path}.part-${String(process.pid)}`;
  try {
    await writeFile(part, `${JSON.stringify(next, null, 2)}\n`);
    await rename(part, path);
  } catch (error) {
    await rm(part, { force: true });
    throw error;
  }
}
