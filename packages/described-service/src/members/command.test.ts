// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { buildCommand, lockFolder } from './command.js';

test('the lock of changing commands is in a folder that no other user can create or open', async () => {
  const root = await mkdtemp(join(tmpdir(), 'moult-lock-'));
  onTestFinished(() => rm(root, { recursive: true }));
  const folder = join(root, 'calls');
  // The command tries to take the lock itself, which fails with this code while it is held.
  const words = ['flock', '--nonblock', '--conflict-exit-code', '75', join(folder, 'lock'), 'true'];
  const command = buildCommand({
    words,
    variables: {},
    deadlineMs: 5_000,
    isExclusive: true,
    isCreated: false,
  });
  const input = command.text.replaceAll(lockFolder, folder);
  expect(spawnSync('sh', ['-s', '--', ...command.arguments], { input }).status).toBe(75);
  expect((await stat(folder)).mode & 0o777).toBe(0o700);
  // Unlike /run/lock, only root can write to /run.
  expect(dirname(lockFolder)).toBe('/run');
});
