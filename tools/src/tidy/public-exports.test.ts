import { expect, test } from 'vitest';
import { publicExports } from './public-exports.js';

function check(subpath: string, source: string, item: string) {
  const exports = { './package.json': './package.json', [subpath]: { '@moult/source': './src/index.ts' } };
  const manifest = { name: '@moult/a', nx: { tags: ['public'] }, exports };
  return publicExports([
    { path: 'packages/a/package.json', text: JSON.stringify(manifest) },
    { path: 'packages/a/src/index.ts', text: source },
    { path: 'packages/a/README.md', text: `# a\n\n## Public API\n\n${item}\n` },
  ]).map(({ message }) => message);
}

const source = "export { open, type Options } from './open.js';\nexport const limit = 1;\n";

test('exports that the README lists are accepted', () => {
  expect(check('.', source, '- `@moult/a`: `limit`, `open`, `Options`')).toEqual([]);
  expect(check('.', source, '- `@moult/a`: all exports')).toEqual([]);
});

test('an unlisted export and a listed name that is not exported are violations', () => {
  expect(check('.', source, '- `@moult/a`: `close`, `open`, `Options`')).toEqual([
    '@moult/a exports limit, which is not under "Public API"',
    '@moult/a does not export close, which is under "Public API"',
  ]);
});

test('an unlisted import path must be below internal', () => {
  expect(check('./internal/flags', source, '')).toEqual([]);
  expect(check('./flags', source, '')).toEqual([
    '@moult/a/flags is neither under "Public API" nor below "internal"',
  ]);
});
