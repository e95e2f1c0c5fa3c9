// @module-tag programs
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { listRepositoryFiles } from './build.js';
import { readPublicPackages } from './packages.js';
import { isPublic, parsePublicNames } from './public-names.js';

test('only the items under "Public API" declare names', () => {
  const declared = parsePublicNames(
    '## Public API\n\n- `a`: `x`, `y`\n- `b`: all exports\n- `c`: all exports except `x`\n\n## Other\n\n- `d`: `x`\n',
  );
  const listPublic = (path: string): string[] =>
    ['x', 'z'].filter((name) => isPublic(declared.get(path), name));
  expect(['a', 'b', 'c', 'd'].map(listPublic)).toEqual([['x'], ['x', 'z'], ['z'], []]);
});

test('an item of another form is refused', () => {
  expect(() => parsePublicNames('## Public API\n\n- `a`: everything but `x`\n')).toThrow('Invalid item');
});

test('the manual and the service template import only public names', async () => {
  const root = join(import.meta.dirname, '../../..');
  const files = await listRepositoryFiles(root);
  const packages = await readPublicPackages(root, files);
  const declared = new Map(packages.flatMap(({ publicNames }) => [...publicNames]));
  const paths = new Set(packages.flatMap(({ imports }) => imports.map(({ name }) => name)));
  const internal = files
    .filter((file) => /\.md$|^tools\/src\/generators\/service\/template\//.test(file))
    .flatMap((file) => [
      ...readFileSync(join(root, file), 'utf8').matchAll(/import (?:type )?\{([^}]*)\} from '(.+?)'/g),
    ])
    .flatMap(([, list = '', path = '']) =>
      (list.replaceAll(/\btype | as \w+/g, '').match(/\w+/g) ?? [])
        .filter((name) => paths.has(path) && !isPublic(declared.get(path), name))
        .map((name) => `${name} of ${path}`),
    );
  expect(internal).toEqual([]);
});
