import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readSshKeyPaths } from './ssh-config.js';

test.each([
  ['with a byte-order mark', (text: string) => Buffer.from(`\ufeff${text}`)],
  ['by Windows PowerShell', (text: string) => Buffer.from(`\ufeff${text}`, 'utf16le')],
])('an SSH configuration saved %s yields the same keys', async (_how, save) => {
  const home = await mkdtemp(join(tmpdir(), 'moult ssh '));
  await mkdir(join(home, '.ssh'));
  await writeFile(join(home, '.ssh/config'), save('IdentityFile "~/.ssh/our key"\r\n'));
  const { files } = await readSshKeyPaths(home);
  await rm(home, { recursive: true });
  expect(files[0]).toBe(join(home, '.ssh/our key'));
});
