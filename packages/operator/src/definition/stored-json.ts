import { mkdir, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type ParsedRecord, tryParseRecord } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { z } from 'zod';
import { readTextFile } from '../account/read-text-file.js';

/**
 * Reads a JSON file that Moult wrote. Null if it does not exist. `kind` names it in messages: `a saved plan`.
 * @throws {CommandFailed} (1) if it is something else, or was written by a newer Moult.
 */
export async function readJsonFile<Value>(
  path: string,
  schema: z.ZodType<Value>,
  kind: string,
  latestVersion = 1,
): Promise<Value | null> {
  return (await parseJsonFile(path, schema, kind, latestVersion))?.value ?? null;
}

/** Like {@link readJsonFile}, but also returns the keys that the schema does not know. */
export async function parseJsonFile<Value>(
  path: string,
  schema: z.ZodType<Value>,
  kind: string,
  latestVersion = 1,
): Promise<ParsedRecord<Value> | null> {
  const createError = (because: string): CommandFailed =>
    CommandFailed.ofInput(`${path} is not ${kind}: ${because}.`);
  const text = await readTextFile(path, 16).catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw createError(errorMessage(error));
  });
  if (text === null) return null;
  const parsed = tryParseRecord(path, text, schema, latestVersion);
  if (parsed.kind === 'damaged') throw createError(parsed.because);
  return parsed;
}

/** Replaces a JSON file atomically, and creates its folder. */
export function writeJsonFile(path: string, value: unknown): Promise<void> {
  return replaceFile(path, `${JSON.stringify(value, null, 2)}\n`);
}

/** Replaces a text file atomically, and creates its folder. */
export async function replaceFile(path: string, text: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const part = `${path}.part-${String(process.pid)}`;
  await writeFile(part, text);
  await rename(part, path);
}
