// @module-tag programs
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { glob } from 'tinyglobby';
import { expect, onTestFinished, test } from 'vitest';
import { catalogueOf } from './catalogue.js';
import { generatedModules, findStaleFiles } from './generate.js';
import { matchInProjects } from './match-in-projects.js';

const root = resolve(import.meta.dirname, '../../..');

test('the generated lists match the manifests (otherwise: npm run catalogue)', async () => {
  expect([...(await findStaleFiles(root)).keys()]).toEqual([]);
}, 30_000);

test('a new service package is added to the command line, with its dependency', async () => {
  const copy = await mkdtemp(join(tmpdir(), 'catalogue-'));
  onTestFinished(() => rm(copy, { recursive: true }));
  const configuration = await glob(matchInProjects('{package,tsconfig*}.json'), {
    cwd: root,
  });
  for (const path of [...configuration, ...Object.keys(generatedModules), '.oxfmtrc.json'])
    await cp(join(root, path), join(copy, path));
  await mkdir(join(copy, 'packages/kv-probe'));
  const manifest = { name: '@moult/kv-probe', version: '0.2.0', moult: { service: 'kv' } };
  await writeFile(join(copy, 'packages/kv-probe/package.json'), JSON.stringify(manifest));

  expect(Object.fromEntries(await findStaleFiles(copy))).toEqual({
    'packages/cli/src/built-in.ts': expect.stringContaining("import('@moult/kv-probe/service')") as string,
    'packages/cli/package.json': expect.stringContaining('"@moult/kv-probe": "^0.2.0"') as string,
    'packages/cli/tsconfig.lib.json': expect.stringContaining('../kv-probe/tsconfig.lib.json') as string,
  });
}, 30_000);

test('an invalid declaration is reported with its file and key', () => {
  const text = JSON.stringify({ name: 'kv', version: '1.0.0', moult: { service: 'K V' } });
  expect(() => catalogueOf([{ path: 'packages/kv/package.json', text }])).toThrow(
    /^packages\/kv\/package\.json: [^]*moult\.service/,
  );
});
