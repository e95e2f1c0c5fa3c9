// @module-tag programs
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { findPackageFaults } from './faults-of.js';

let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-faults-of-'));
});
afterEach(() => rm(folder, { recursive: true }));

const manifest = {
  name: 'planted',
  version: '1.0.0',
  type: 'module',
  license: 'Apache-2.0',
  files: ['dist'],
  exports: { '.': { types: './dist/index.d.ts', default: './dist/index.js' } },
};

async function faults(files: Readonly<Record<string, string>>): Promise<string> {
  for (const [path, text] of Object.entries({ 'package.json': JSON.stringify(manifest), ...files })) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  await execa('npm', ['pack', '--ignore-scripts'], { cwd: folder });
  return (await findPackageFaults(new Uint8Array(await readFile(join(folder, 'planted-1.0.0.tgz'))))).join(
    '\n',
  );
}

const sound = {
  'dist/index.js': 'export const one = 1;\n',
  'dist/index.d.ts': 'export declare const one: 1;\n',
};

test('a package of ES modules with types has no faults', async () => {
  expect(await faults(sound)).toBe('');
});

test('a file that is exported and not published is named', async () => {
  expect(await faults({ 'dist/index.d.ts': sound['dist/index.d.ts'] })).toContain('dist/index.js');
});

test('a package without any types is a fault', async () => {
  const exports = { '.': './dist/index.js' };
  const files = { 'dist/index.js': sound['dist/index.js'] };
  expect(await faults({ ...files, 'package.json': JSON.stringify({ ...manifest, exports }) })).toBe(
    'it has no types',
  );
});

test('types that resolve to nothing are a fault', async () => {
  const exports = { '.': './dist/index.js', './more': './dist/more.js' };
  const files = { ...sound, 'dist/more.js': 'export const two = 2;\n' };
  expect(await faults({ ...files, 'package.json': JSON.stringify({ ...manifest, exports }) })).toContain(
    './more (node16-esm): ',
  );
});

test('CommonJS types for an ES module are a fault', async () => {
  const exports = { '.': { types: './dist/index.d.cts', default: './dist/index.js' } };
  const files = { 'dist/index.js': sound['dist/index.js'], 'dist/index.d.cts': sound['dist/index.d.ts'] };
  expect(await faults({ ...files, 'package.json': JSON.stringify({ ...manifest, exports }) })).toContain(
    'CJS',
  );
});
