import { createHash } from 'node:crypto';
import { uploadLimitBytes } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import type { ImageDefinition } from './definition.js';
import { locate } from './folders.js';
import { measureFile, readLimited } from './read-limited.js';
import { readableBy, readerAt, type Reader } from './line-endings.js';

/** The bytes of every file and script a definition names, by its relative path. */
export type Contents = ReadonlyMap<string, Buffer>;

/** The limit for all files together, because they stay in memory until uploaded. */
const wholeLimitBytes = 4 * 1024 * 1024 * 1024;

/**
 * Reads a definition's files once, so that the digest matches the uploaded bytes. The encoding and line endings of scripts are normalized;
 * other files are unchanged. Paths in `given` are not read from disk.
 */
export async function readContents(
  definition: Pick<ImageDefinition, 'files' | 'folders' | 'provision' | 'tests'>,
  folder: string,
  file: string,
  given: Contents = new Map(),
): Promise<Contents> {
  const onDisk = (path: string): string => locate(path, folder, definition.folders);
  const script = (): Reader => 'interpreter';
  const named = [
    // List copied files before scripts: if a path is both, the later entry wins and its line endings are normalized as a script's.
    ...definition.files.map(({ from, to }, index) => ({
      field: `files[${index}].from`,
      path: from,
      readerOf: (bytes: Buffer) => readerAt(to, bytes),
    })),
    ...definition.provision.map((one, index) => ({
      field: `provision[${index}].script`,
      path: one.script,
      readerOf: script,
    })),
    ...definition.tests.map((one, index) => ({
      field: `tests[${index}].script`,
      path: one.script,
      readerOf: script,
    })),
  ];
  const orDefinitionError = async <T>(
    { field, path }: (typeof named)[number],
    reading: Promise<T>,
  ): Promise<T> =>
    reading.catch((cause: unknown) => {
      const because = errorMessage(cause);
      throw new BuildRefused('definition', `${file}: ${field}: ${path} cannot be read: ${because}.`, {
        cause,
      });
    });
  // Check all sizes first, so that oversized input is refused before it is read.
  const lengths = new Map<string, number>();
  for (const one of named) {
    lengths.set(
      one.path,
      given.get(one.path)?.length ??
        (await orDefinitionError(one, measureFile(onDisk(one.path), uploadLimitBytes))),
    );
  }
  if ([...lengths.values()].reduce((sum, length) => sum + length, 0) > wholeLimitBytes) {
    const most = `${wholeLimitBytes / 1024 ** 3} GiB`;
    throw new BuildRefused('definition', `${file}: its files and scripts are longer than ${most} together.`);
  }
  const contents = new Map<string, Buffer>();
  for (const one of named) {
    const bytes =
      contents.get(one.path) ??
      given.get(one.path) ??
      (await orDefinitionError(one, readLimited(onDisk(one.path), uploadLimitBytes)));
    contents.set(one.path, readableBy(one.readerOf(bytes), bytes));
  }
  return contents;
}

/** Lower-case hexadecimal SHA-256. */
export function sha256(bytes: string | Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
