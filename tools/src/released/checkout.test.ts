// @module-tag programs
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { checkOut, isCovered } from './checkout.js';

test('a shallow clone is told how to get the released commit', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'moult-shallow-'));
  try {
    const [whole, shallow] = [join(folder, 'whole'), join(folder, 'shallow')];
    const somebody = ['-c', 'user.name=x', '-c', 'user.email=x@example.com'];
    const commit = async (text: string): Promise<string> => {
      await writeFile(join(whole, 'package-lock.json'), text);
      await execa('git', ['add', '.'], { cwd: whole });
      await execa('git', [...somebody, 'commit', '-qm', text], { cwd: whole });
      return (await execa('git', ['rev-parse', 'HEAD'], { cwd: whole })).stdout;
    };
    await execa('git', ['init', '-q', whole]);
    const released = await commit('{"packages":{}}');
    await commit('{"packages":{"":{}}}');
    await execa('git', ['clone', '-q', '--depth', '1', pathToFileURL(whole).href, shallow]);
    await expect(checkOut(shallow, released)).rejects.toThrow('git fetch --unshallow');
    const { program } = await checkOut(whole, released);
    expect(program('infra/v1').at(-1)).toBe(join(whole, '.moult/released', released, 'infra/v1/src/main.ts'));
  } finally {
    await rm(folder, { recursive: true });
  }
});

const released = {
  '': { dependencies: { prettier: '*' } },
  tools: { dependencies: { publint: '*' } },
  'packages/a': { version: '0.1.0', dependencies: { execa: '*', '@x/b': '*' } },
  'node_modules/@x/b': { link: true },
  'node_modules/execa': { version: '9.0.0', dependencies: { figures: '*', 'path-key': '*' } },
  'node_modules/execa/node_modules/path-key': { version: '4.0.0' },
  'node_modules/figures': { version: '6.0.0' },
  'node_modules/path-key': { version: '3.0.0' },
  'node_modules/prettier': { version: '3.0.0' },
  'node_modules/publint': { version: '0.3.0' },
};

test.each([
  ['node_modules/execa', false],
  ['node_modules/figures', false],
  ['node_modules/execa/node_modules/path-key', false],
  ['node_modules/path-key', true],
  ['node_modules/prettier', true],
  ['node_modules/publint', true],
  ['node_modules/@x/b', true],
  ['packages/a', true],
])('only run-time dependencies must match: with %s changed or removed, covered is %s', (path, covered) => {
  const removed = Object.fromEntries(Object.entries(released).filter(([other]) => other !== path));
  expect(isCovered(released, removed)).toBe(covered);
  expect(isCovered(released, { ...released, [path]: { version: '99.0.0' } })).toBe(covered);
});
