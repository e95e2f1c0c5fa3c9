import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { installPacked } from '../../workspace/install-packed.js';

const root = resolve(import.meta.dirname, '../../../..');
const packed = ['packages/rolling-upgrade', 'packages/service', 'packages/member-probe'];

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-outside-'));
  await installPacked(root, packed, folder, ['@types/node', 'vitest']);
  const compilerOptions = {
    strict: true,
    module: 'nodenext',
    target: 'esnext',
    types: ['node'],
    skipLibCheck: true,
    outDir: 'dist',
    rootDir: 'src',
  };
  await writeFile(join(folder, 'package.json'), JSON.stringify({ type: 'module' }));
  await writeFile(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['src'] }));
  await cp(join(import.meta.dirname, 'template/package/src'), join(folder, 'src'), { recursive: true });
  await writeFile(join(folder, 'src/readme.ts'), await readmeExample());
});
afterAll(() => rm(folder, { recursive: true, force: true }));

async function readmeExample(): Promise<string> {
  const readme = await readFile(join(folder, 'node_modules/@moult/service/README.md'), 'utf8');
  return /```ts\n([^]*?)```/.exec(readme)?.[1] ?? '';
}

async function run(program: string, ...args: string[]): Promise<string> {
  const options = { cwd: folder, preferLocal: true, localDir: root, env: { NODE_OPTIONS: '' } };
  const { exitCode, all } = await execa(program, args, { ...options, all: true, reject: false });
  expect(exitCode, all).toBe(0);
  return all;
}

test('a service outside the repository type-checks against the packed packages and passes conformance', async () => {
  await run('tsc');
  const report = await run('vitest', 'run', '--no-color', '--reporter=verbose', '--dir', 'src');
  expect(report).toMatch(/✓ .* conformance: a frozen member is reported as unreachable/);
});

test('the example in the README of @moult/service runs', async () => {
  expect(await run('node', 'dist/readme.js')).toContain('lacks the capability "provisioning"');
});
