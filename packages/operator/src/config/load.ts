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
 * Reads `moult.config.ts` of a folder; no file is an empty one.
 * @throws {ConfigUnreadable} when it does not compile, throws, or exports no object.
 */
export async function loadConfigFile(folder: string): Promise<Layers['file']> {
  const path = join(folder, fileName);
  const start = await startOf(path).catch((cause: unknown) => {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return null;
    throw unreadable(cause);
  });
  if (start === null) return { name: fileName, values: {} };
  const [first = 0, second = 0] = start;
  // TypeScript's loader knows UTF-8 alone, and would complain of a character that nobody sees.
  if (first + second === 0xff + 0xfe)
    throw new ConfigUnreadable(`${fileName} is saved in UTF-16; save it in UTF-8.`);
  let exported: unknown;
  try {
    // Most folders have no such file.
    const { createJiti } = await import('jiti');
    exported = await createJiti(import.meta.url).import(path, { default: true });
  } catch (cause) {
    throw unreadable(cause);
  }
  const values = z.record(z.string(), z.unknown()).safeParse(exported);
  if (!values.success) throw new ConfigUnreadable(`${fileName} must export an object by default.`);
  return { name: fileName, values: values.data };
}

/** It is written by hand. */
const longestMiB = 16;

async function startOf(path: string): Promise<Buffer> {
  if ((await stat(path)).size > longestMiB * 1024 * 1024)
    throw new Error(`it is longer than ${longestMiB} MiB`);
  return readFile(path);
}

function unreadable(cause: unknown): ConfigUnreadable {
  return new ConfigUnreadable(`${fileName} cannot be read: ${errorMessage(cause)}`, { cause });
}
