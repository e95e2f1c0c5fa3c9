import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { delegateCommand } from './delegate-command.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'moult-front-door-'));
  const home = join(folder, 'node_modules/@moult/moult');
  await mkdir(join(home, 'dist'), { recursive: true });
  await writeFile(join(home, 'package.json'), '{ "type": "module" }');
  await writeFile(join(home, 'dist/programs.js'), "export const programs = [{ name: 'rehearse' }];");
  await writeFile(join(home, 'dist/main.js'), 'export {};');
});
afterAll(() => rm(folder, { recursive: true }));

test.each([
  ['rehearse', true],
  ['--help', true],
  [undefined, true],
  ['image', false],
  ['rehears', false],
])('with both packages installed, moult %s is delegated: %s', async (first, handed) => {
  expect(await delegateCommand(first, join(folder, 'main.js'))).toBe(handed);
});

test('nothing is delegated if the umbrella package is not installed', async () => {
  expect(await delegateCommand('rehearse', join(tmpdir(), 'main.js'))).toBe(false);
});

test('nothing is delegated in a checkout where the umbrella package is not built', async () => {
  const checkout = await mkdtemp(join(tmpdir(), 'moult-unbuilt-'));
  const linked = join(checkout, 'node_modules/@moult/moult');
  await mkdir(linked, { recursive: true });
  await writeFile(join(linked, 'package.json'), '{ "type": "module" }');
  expect(await delegateCommand('--help', join(checkout, 'main.js'))).toBe(false);
  await rm(checkout, { recursive: true });
});
