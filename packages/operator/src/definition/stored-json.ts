import { mkdir, rename, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade';
import { CommandFailed } from '@moult/service';
import { z } from 'zod';
import { readSaved } from '../program/read-saved.js';

/**
 * Reads a JSON file that Moult wrote. Null if it does not exist. `kind` names it in messages: `a saved plan`.
 * @throws {CommandFailed} (1) if it is something else.
 */
export async function readJsonFile<Value>(
  path: string,
  schema: z.ZodType<Value>,
  kind: string,
): Promise<Value | null> {
  try {
    return schema.parse(JSON.parse(await readSaved(path, 16)));
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    const because = issue === undefined ? errorMessage(error) : `${issue.path.join('.')}: ${issue.message}`;
    throw CommandFailed.of('invalid-input', 1, `${path} is not ${kind}: ${because}.`);
  }
}

/** Replaces a JSON file atomically, and creates its folder. */
export async function writeJsonFile(path: string, value: unknown): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const part = `${path}.part-${String(process.pid)}`;
  await writeFile(part, `${JSON.stringify(value, null, 2)}\n`);
  await rename(part, path);
}
