import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { lockName, readLock, writeLock } from './source-lock.js';

async function createFolder(lock: object): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'moult-source-lock-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, lockName), JSON.stringify(lock));
  return folder;
}

test('a lock file of a later version asks for an update', async () => {
  await expect(readLock(await createFolder({ version: 2 }))).rejects.toMatchObject({
    kind: 'definition',
    message: expect.stringMatching(/^Update Moult/) as string,
  });
});

test('adding a file keeps the unknown keys of the lock file', async () => {
  const file = { sha256: 'a'.repeat(64), accordingTo: 'the publisher' };
  const stored = { version: 1, later: 1, files: { a: { ...file, later: 2 } } };
  const lock = await readLock(await createFolder(stored));
  await writeLock(lock, { b: file });
  expect(JSON.parse(await readFile(lock.path, 'utf8'))).toEqual({
    ...stored,
    files: { ...stored.files, b: file },
  });
});
