import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openMemoryTmpdir } from './memory-tmpdir.js';

test('the command writes to a tmpfs of its own, and leaves nothing if it is killed', async () => {
  const scratch = await openMemoryTmpdir();
  const script = 'touch "$TMPDIR/file"; echo "$TMPDIR"; findmnt -no FSTYPE "$TMPDIR"; echo $$; kill -9 $$';
  const [program, ...args] = scratch.wrap(['sh', '-c', script]);
  const child = execa(program, args, { reject: false, lines: true });
  const [folder = '', ...rest] = (await child).stdout;
  expect(rest).toEqual(['tmpfs', String(child.pid)]);
  expect(await readdir(folder)).toEqual([]);
  await scratch[Symbol.asyncDispose]();
  expect(existsSync(folder)).toBe(false);
});

test('the command still runs if mounting is not permitted', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'no-mount-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'mount'), '#!/bin/sh\nexit 32\n', { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using scratch = await openMemoryTmpdir();
  const [program, ...args] = scratch.wrap(['echo', 'ran']);
  expect((await execa(program, args)).stdout).toBe('ran');
});
