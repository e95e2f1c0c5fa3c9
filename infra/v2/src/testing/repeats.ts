import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RepeatCounts } from './count-repeats.js';

/** Counts the SSH sessions and S3 reads of a command that runs with `env`. */
export function countReads(folder: string): {
  readonly env: Readonly<Record<string, string>>;
  /** Reads the counts after the command has exited. */
  readonly read: () => Promise<RepeatCounts>;
} {
  const file = join(folder, 'looks.json');
  const counter = join(import.meta.dirname, 'count-looks.ts');
  return {
    env: { NODE_OPTIONS: `--import tsx --import ${counter}`, MOULT_TEST_LOOKS: file },
    read: async () => JSON.parse(await readFile(file, 'utf8')) as RepeatCounts,
  };
}
