import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readPassword } from './access-options.js';

test('a password file with two lines is refused', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-password-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const path = join(folder, 'password');
  await writeFile(path, 'one\ntwo\n');
  expect(await readPassword(path)).toEqual({
    kind: 'bad',
    because: `--password-file ${path}: does not hold one password and nothing else`,
  });
});
