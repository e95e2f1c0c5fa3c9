// @module-tag programs
import { chmod, mkdir, mkdtemp, rm, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { digestFolder, writeLayer } from './layer.js';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-layer-'));
});
afterEach(() => rm(folder, { recursive: true }));

/** Writes the test's two files with the given umask and modification time. */
async function written(name: string, umask: number, seconds: number, program = 0o777): Promise<string> {
  const place = join(folder, name);
  await mkdir(join(place, 'opt'), { recursive: true });
  await writeFile(join(place, 'opt/start'), '#!/bin/sh\n');
  await writeFile(join(place, 'opt/data'), 'data\n');
  await chmod(join(place, 'opt/start'), program & ~umask);
  await chmod(join(place, 'opt/data'), 0o666 & ~umask);
  for (const path of ['opt/start', 'opt/data', 'opt', '']) await utimes(join(place, path), seconds, seconds);
  for (const path of ['opt', '']) await chmod(join(place, path), 0o777 & ~umask);
  return place;
}

test('a layer depends neither on dates nor on the umask, and its files are world-readable', async () => {
  const strict = await written('strict', 0o077, 1_000_000);
  const usual = await written('usual', 0o022, 2_000_000);
  expect(await digestFolder(strict)).toBe(await digestFolder(usual));
  const archive = join(folder, 'layer.tar');
  await writeLayer(strict, archive);
  const { stdout } = await execa('tar', ['--list', '--verbose', '--file', archive]);
  expect(stdout.split('\n').map((line) => `${line.slice(0, 10)} ${line.split(' ').at(-1) ?? ''}`)).toEqual([
    'drwxr-xr-x ./',
    'drwxr-xr-x ./opt/',
    '-rw-r--r-- ./opt/data',
    '-rwxr-xr-x ./opt/start',
  ]);
});

test('removing a file’s execute bit changes the digest', async () => {
  const program = await written('program', 0o022, 1_000_000);
  const text = await written('text', 0o022, 1_000_000, 0o666);
  expect(await digestFolder(program)).not.toBe(await digestFolder(text));
});
