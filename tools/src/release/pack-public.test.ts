// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { packPublic } from './pack-public.js';

test('a packed package has a checksum that detects any change', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-pack-'));
  try {
    await writeFile(join(folder, 'package.json'), '{ "name": "@moult/planted", "version": "1.2.3" }');
    const into = join(folder, 'packed');
    expect(await packPublic([folder], into)).toEqual(['moult-planted-1.2.3.tgz']);
    const check = () => execa('sha256sum', ['--check', 'SHA256SUMS'], { cwd: into, reject: false });
    expect((await check()).exitCode).toBe(0);
    await writeFile(join(into, 'moult-planted-1.2.3.tgz'), 'another');
    expect((await check()).exitCode).toBe(1);
  } finally {
    await rm(folder, { recursive: true });
  }
});
