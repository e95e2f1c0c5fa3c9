import { afterAll, beforeAll, expect, test } from 'vitest';
import { generatedModules } from '../../catalogue/generate.js';
import { createScratchWorkspace, type ScratchWorkspace } from '../../workspace/scratch.js';

const [probe, image] = ['packages/redis-probe', 'images/redis'];

let scratch: ScratchWorkspace;
beforeAll(async () => {
  scratch = await createScratchWorkspace({ built: true });
});
afterAll(() => scratch[Symbol.asyncDispose]());

const generate = (...args: string[]): ReturnType<ScratchWorkspace['run']> =>
  scratch.run('tsx', ['tools/src/generators/main.ts', ...args]);

async function succeed(program: string, args: readonly string[], inside?: string): Promise<string> {
  const { exitCode, all, stdout } = await scratch.run(program, args, inside);
  expect(exitCode, all).toBe(0);
  return stdout;
}

/** The sorted paths that `git status` reports as changed or new. */
async function changes(): Promise<readonly string[]> {
  const lines = (await succeed('git', ['status', '--porcelain'])).split('\n').filter(Boolean);
  return lines.map((line) => line.slice(3)).sort();
}

test.each([
  ['../Evil', 'service "../Evil": must be 2 to 31 lower-case letters and digits, a letter first'],
  ['member', 'packages/member-probe exists already: nothing was written'],
  ['guest', 'images/guest exists already: nothing was written'],
])('the name %s is refused, and nothing is written', async (name, message) => {
  expect(await generate('service', name)).toMatchObject({ exitCode: 1, all: message });
  expect(await changes()).toEqual([]);
});

test('the generator writes two folders, and everything else is derived from them', async () => {
  const made = await generate('service', 'redis');
  expect(made.exitCode, made.all).toBe(0);
  expect(await changes()).toEqual([`${image}/`, `${probe}/`]);

  await succeed('npm', ['run', 'catalogue']);
  await succeed('npm', ['install', '--offline', '--ignore-scripts', '--no-audit', '--no-fund']);
  await succeed('nx', ['sync']);
  const isDerived = (path: string): boolean =>
    path in generatedModules || /(^|\/)(package(-lock)?|tsconfig(\.\w+)?)\.json$/.test(path);
  expect((await changes()).filter((path) => !isDerived(path))).toEqual([`${image}/`, `${probe}/`]);
  expect(await scratch.read('packages/cli/src/built-in.ts')).toContain('@moult/redis-probe/service');
  expect(await scratch.read('package-lock.json')).toContain('node_modules/@moult/redis-images');
});

test('both projects type-check, lint and pass their tests, which include conformance', async () => {
  await succeed('tsc', ['--build', probe, image]);
  await succeed('oxfmt', ['--check', probe, image]);
  await succeed('oxlint', [probe, image]);
  await succeed('eslint', [probe, image]);
  await succeed('vitest', ['run', '--root', probe]);
  await succeed('vitest', ['run', '--root', image]);
});

test('the generated conformance test fails for a driver that ignores lag', async () => {
  const path = `${probe}/src/driver/observer.ts`;
  await scratch.write(path, (await scratch.read(path)).replace('maxLag = 250', 'maxLag = Infinity'));
  const { exitCode, all } = await scratch.run('vitest', ['run', '--root', probe, '-t', 'lagging member']);
  expect(exitCode).toBe(1);
  expect(all).toContain('lags far behind, but is reported as healthy');
});
