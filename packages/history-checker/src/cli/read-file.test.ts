// @module-tag programs
import { execFileSync } from 'node:child_process';
import { constants } from 'node:buffer';
import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readFile } from './read-file.js';

let folder = '';
beforeAll(async () => (folder = await mkdtemp(join(tmpdir(), 'history-'))));
afterAll(() => rm(folder, { recursive: true, force: true }));

test('reads a file of the maximum size and refuses a larger one with advice', async () => {
  const path = join(folder, 'history.jsonl');
  await writeFile(path, '12345678');
  expect((await readFile(path, 8)).length).toBe(8);
  await expect(readFile(path, 7)).rejects.toThrow(
    /history\.jsonl is longer than 7 bytes, .*split it by keys/,
  );
  // A sparse file uses no disk space. Reading it before the size check would need 512 MiB of memory.
  await truncate(path, constants.MAX_STRING_LENGTH + 1);
  await expect(readFile(path)).rejects.toThrow(/split it by keys/);
});

test('reads a pipe of unknown length up to the limit', async () => {
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path]);
  const sent = async (text: string): Promise<Uint8Array> => {
    const [read] = await Promise.all([readFile(path, 8), writeFile(path, text)]);
    return read;
  };
  expect(Buffer.from(await sent('12345678')).toString()).toBe('12345678');
  await expect(sent('123456789')).rejects.toThrow(/longer than 8 bytes/);
});
