import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { bootstrap } from './bootstrap.js';
import { openEngine } from './engine.js';
import { openMemoryTmpdir } from './memory-tmpdir.js';

const plenty = 8 * 2 ** 30;

test('the command writes to a tmpfs of its own, and leaves nothing if it is killed', async () => {
  const scratch = await openMemoryTmpdir(plenty);
  const script = 'touch "$TMPDIR/file"; echo "$TMPDIR"; findmnt -no FSTYPE "$TMPDIR"; echo $$; kill -9 $$';
  const [program, ...args] = scratch.wrap(['sh', '-c', script]);
  const child = execa(program, args, { reject: false, lines: true });
  const [folder = '', ...rest] = (await child).stdout;
  expect(rest).toEqual(['tmpfs', String(child.pid)]);
  expect(await readdir(folder)).toEqual([]);
  await scratch[Symbol.asyncDispose]();
  expect(existsSync(folder)).toBe(false);
});

test('the command keeps its temporary folder if memory is short, or mounting is not permitted', async () => {
  await using small = await openMemoryTmpdir(2 ** 30);
  await putOnPath('mount', 'exit 32');
  await using forbidden = await openMemoryTmpdir(plenty);
  for (const scratch of [small, forbidden]) {
    const [program, ...args] = scratch.wrap(['printenv', 'TMPDIR']);
    expect((await execa(program, args, { env: { TMPDIR: '/var/tmp' } })).stdout).toBe('/var/tmp');
  }
});

test('mmdebstrap gets the folder in memory', async () => {
  const memory = vi.spyOn(process, 'availableMemory').mockReturnValue(plenty);
  onTestFinished(() => memory.mockRestore());
  await putOnPath('mmdebstrap', 'echo "E: on $(findmnt -no FSTYPE "$TMPDIR")" >&2; exit 1');
  const wanted = { suite: 'bookworm', kind: 'plain', tell: () => undefined, signal: undefined } as const;
  const tag = `local-cloud-unfinished:${randomUUID()}`;
  await expect(bootstrap(openEngine(), { ...wanted, tag })).rejects.toThrow('E: on tmpfs');
});

async function putOnPath(name: string, script: string): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'fake-program-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder}:${process.env['PATH'] ?? ''}`);
  onTestFinished(() => void vi.unstubAllEnvs());
}
