import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { hasProgramsTag } from '../test-inputs/programs-tag.js';
import { allMutations, selectMutations } from './catalogue.js';

const root = resolve(import.meta.dirname, '../../..');

test('the mutation run kills a mutant whose test file has a tag', async () => {
  const rule = 'a failed detection counts as a container';
  const files = selectMutations(allMutations, { filters: [rule] }).map(({ test: [file] }) => file);
  expect(files.map((file) => hasProgramsTag(join(root, file)))).toEqual([true]);
  const args = ['--conditions=@moult/source', '--import', 'tsx', 'tools/src/mutations/main.ts', rule];
  const { all, exitCode } = await execa(process.execPath, args, { cwd: root, all: true, reject: false });
  expect(all).toContain('1 of 1 mutants killed');
  expect(exitCode).toBe(0);
});
