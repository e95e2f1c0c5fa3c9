import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';

const root = resolve(import.meta.dirname, '../../../..');
const packed = ['rolling-upgrade', 'service', 'member-probe'];

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-outside-'));
  const dependencies = (await Promise.all(packed.map(unpack))).flat();
  // Symlink the dependencies instead of installing them, which would need the network. Only declared ones are linked, so that a missing
  // declaration fails the test.
  for (const name of new Set([...dependencies, '@types/node', 'vitest'])) {
    if (name.startsWith('@moult/')) continue;
    const link = join(folder, 'node_modules', name);
    await mkdir(dirname(link), { recursive: true });
    // Look in the packages' own node_modules first, because npm installs some dependencies there instead of at the workspace root.
    const nested = packed.map((one) => join(root, 'packages', one, 'node_modules', name)).find(existsSync);
    await symlink(nested ?? join(root, 'node_modules', name), link);
  }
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

/** Installs a built package from its tarball, and returns the names of its dependencies. */
async function unpack(name: string): Promise<readonly string[]> {
  const pack = ['pack', '--json', '--offline', '--pack-destination', folder];
  const { stdout } = await execa('npm', pack, { cwd: join(root, 'packages', name) });
  const [{ filename }] = z.tuple([z.object({ filename: z.string() })]).parse(JSON.parse(stdout));
  const target = join(folder, 'node_modules/@moult', name);
  await mkdir(target, { recursive: true });
  await execa('tar', ['-xzf', join(folder, filename), '-C', target, '--strip-components=1']);
  const manifest = z.object({ dependencies: z.record(z.string(), z.string()) });
  return Object.keys(
    manifest.parse(JSON.parse(await readFile(join(target, 'package.json'), 'utf8'))).dependencies,
  );
}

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
