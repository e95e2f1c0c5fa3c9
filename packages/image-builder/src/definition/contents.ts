import { createHash } from 'node:crypto';
import { uploadLimitBytes } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import { BuildRefused } from '../build-refused.js';
import type { ImageDefinition } from './definition.js';
import { locate } from './folders.js';
import { lengthWithin, readLimited } from './read-limited.js';
import { readableBy, readerAt, type Reader } from './saved-text.js';

/** The bytes of every file and script a definition names, by its relative path. */
export type Contents = ReadonlyMap<string, Buffer>;

/** All of them are held in memory until they are on the machine. What is larger is a source, which is downloaded there. */
const wholeLimitBytes = 4 * 1024 * 1024 * 1024;

/**
 * Reads them all once, so that what was digested is what is uploaded. Scripts are read as their interpreter needs them, whatever
 * editor saved them; every other file is taken to the byte. Paths in `given` are not read from disk.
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
    // First the files: what is both placed and run is a script.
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
  const orRefused = async <T>({ field, path }: (typeof named)[number], reading: Promise<T>): Promise<T> =>
    reading.catch((cause: unknown) => {
      const because = errorMessage(cause);
      throw new BuildRefused('definition', `${file}: ${field}: ${path} cannot be read: ${because}.`, {
        cause,
      });
    });
  // All lengths first: what is too long is refused before anything of it is read.
  const lengths = new Map<string, number>();
  for (const one of named) {
    lengths.set(
      one.path,
      given.get(one.path)?.length ?? (await orRefused(one, lengthWithin(onDisk(one.path), uploadLimitBytes))),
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
      (await orRefused(one, readLimited(onDisk(one.path), uploadLimitBytes)));
    contents.set(one.path, readableBy(one.readerOf(bytes), bytes));
  }
  return contents;
}

/** Lower-case hexadecimal SHA-256. */
export function sha256(bytes: string | Uint8Array): string {
  return createHash('sha256').update(bytes).digest('hex');
}
