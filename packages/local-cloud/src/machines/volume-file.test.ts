import { mkdtempDisposable, readdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copySparse } from './volume-file.js';

test("a copy that would not leave the host's reserve free is refused before it begins", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'volume-'));
  const from = join(folder.path, 'volume');
  await writeFile(from, 'data');
  await expect(copySparse(from, join(folder.path, 'copy'), Infinity)).rejects.toThrow('has no room');
  expect(await readdir(folder.path)).toEqual(['volume']);
});
