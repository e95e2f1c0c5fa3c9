import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readTextFile } from './read-text-file.js';

const mebibyte = 1024 * 1024;

test('a file may be as long as the limit, and one more byte is refused', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-text-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'long');
  await writeFile(path, '');
  await truncate(path, mebibyte);
  expect(await readTextFile(path, 1)).toHaveLength(mebibyte);
  await truncate(path, mebibyte + 1);
  await expect(readTextFile(path, 1)).rejects.toThrow('is longer than 1 MiB');
});

test('a device without an end is refused at the limit', async () => {
  await expect(readTextFile('/dev/zero', 1)).rejects.toThrow('is longer than 1 MiB');
});
