import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findFreeFolder } from './credentials-folder.js';

test('each repeated issue gets a folder of its own', async () => {
  const parent = await mkdtemp(join(tmpdir(), 'moult-folders-'));
  onTestFinished(() => rm(parent, { recursive: true }));
  const name = join(parent, 'prod-consul-orders');
  for (const expected of [name, `${name}.2`, `${name}.3`]) {
    expect(findFreeFolder(name)).toBe(expected);
    await mkdir(expected);
  }
});
