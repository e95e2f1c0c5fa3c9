import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { probeInotifyLimit } from './room.js';

let folder: string;
let limit: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-room-'));
  limit = join(folder, 'max_user_instances');
});
afterEach(() => rm(folder, { recursive: true }));

test('an inotify limit for twenty instances is raised to one for eighty, once all else is present', async () => {
  await writeFile(limit, '128\n');
  const probe = await probeInotifyLimit(limit)();
  if (probe.kind !== 'installable') throw new Error(`it is ${probe.kind}`);
  expect(await readFile(limit, 'utf8')).toBe('128\n');
  expect(await probe.install()).toMatchObject({ kind: 'found', detail: '512 inotify instances' });
});

test('a higher or unknown limit is unchanged', async () => {
  await writeFile(limit, '8192\n');
  expect(await probeInotifyLimit(limit)()).toMatchObject({ kind: 'found' });
  await rm(limit);
  expect(await probeInotifyLimit(limit)()).toMatchObject({ kind: 'found' });
});

test('a read-only limit does not stop bootstrap', async () => {
  await writeFile(limit, '128\n');
  const probe = await probeInotifyLimit(limit)();
  if (probe.kind !== 'installable') throw new Error(`it is ${probe.kind}`);
  await rm(folder, { recursive: true });
  expect(await probe.install()).toMatchObject({ kind: 'found' });
  folder = await mkdtemp(join(tmpdir(), 'moult-room-'));
});
