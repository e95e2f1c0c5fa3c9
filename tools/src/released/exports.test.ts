import { expect, test } from 'vitest';
import { fixture, releasedCommits, root } from './baseline.js';
import { exportedNames, exportsSchema, missingExports, readExports } from './exports.js';

test.each(releasedCommits)('every subpath, value and type that %s exported is still exported', (commit) => {
  const released = exportsSchema.parse(JSON.parse(fixture(commit, 'exports.json')));
  expect(missingExports(released, readExports(root))).toEqual([]);
});

test('re-exports and declarations are both read, and types are marked', () => {
  const source = `
    export { a, b as c, type D } from './x.js';
    export type { E } from './x.js';
    export const f = 1;
    export function g() {}
    export class H {}
    export interface I {}
    const hidden = 1;`;
  expect(exportedNames(source)).toEqual(['H', 'a', 'c', 'f', 'g', 'type D', 'type E', 'type I']);
  expect(() => exportedNames(`export * from './x.js';`)).toThrow('export *');
});

test('a removed subpath, a removed name and a value that became a type are reported', () => {
  const released = { a: ['Kept', 'Narrowed', 'removed', 'type Removed', 'type Widened'], 'a/b': [] };
  expect(missingExports(released, { a: ['Kept', 'Widened', 'added', 'type Narrowed'] })).toEqual([
    'a: Narrowed',
    'a: removed',
    'a: type Removed',
    'a/b',
  ]);
});
