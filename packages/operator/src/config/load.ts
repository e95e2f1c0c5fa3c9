import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade';
import { z } from 'zod';
import type { Layers } from './merge.js';

const fileName = 'moult.config.ts';

/** The configuration file could not be read; the message names it. */
export class ConfigUnreadable extends Error {
  override readonly name = 'ConfigUnreadable';
}

/**
 * Reads a folder's `moult.config.ts`. A missing file counts as empty.
 * @throws {ConfigUnreadable} if it does not compile, throws, or exports no object.
 */
export async function loadConfigFile(folder: string): Promise<Layers['file']> {
  const path = join(folder, fileName);
  const start = await startOf(path).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return null;
    throw unreadable(cause);
  });
  if (start === null) return { name: fileName, values: {} };
  const [first = 0, second = 0] = start;
  // The TypeScript loader reads only UTF-8, and would report an invisible character.
  if (first + second === 0xff + 0xfe)
    throw new ConfigUnreadable(`${fileName} is saved in UTF-16; save it in UTF-8.`);
  let exported: unknown;
  try {
    // Imported lazily: most folders have no configuration file.
    const { createJiti } = await import('jiti');
    exported = await createJiti(import.meta.url).import(path, { default: true });
  } catch (cause) {
    throw unreadable(cause);
  }
  const values = z.record(z.string(), z.unknown()).safeParse(exported);
  if (!values.success) throw new ConfigUnreadable(`${fileName} must export an object by default.`);
  return { name: fileName, values: values.data };
}

/** Far more than a hand-written file needs. */
const longestMiB = 16;

async function startOf(path: string): Promise<Buffer> {
  if ((await stat(path)).size > longestMiB * 1024 * 1024)
    throw new Error(`it is longer than ${longestMiB} MiB`);
  return readFile(path);
}

function unreadable(cause: unknown): ConfigUnreadable {
  return new ConfigUnreadable(`${fileName} cannot be read: ${errorMessage(cause)}`, { cause });
}
