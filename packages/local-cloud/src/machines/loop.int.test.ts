import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runHostCommand } from './host-command.js';
import { followSize, unbindLoop } from './loop.js';

test('a device in use takes the new size of its backing file when refreshed', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'local-cloud-loop-'));
  const file = join(directory, 'volume');
  await writeFile(file, '');
  await truncate(file, 2 ** 30);
  const device = (await runHostCommand('losetup', ['--find', '--show', file])).trim();
  const minor = Number(device.replace('/dev/loop', ''));
  const size = async () => Number(await runHostCommand('blockdev', ['--getsize64', device]));
  try {
    expect(await size()).toBe(2 ** 30);
    await truncate(file, 2 ** 31);
    await followSize(minor);
    expect(await size()).toBe(2 ** 31);
  } finally {
    await unbindLoop(minor);
    await rm(directory, { recursive: true });
  }
});
