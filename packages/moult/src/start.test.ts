import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { programs } from './programs.js';
import { chooseLauncher, resolveShippedImage } from './start.js';

test('a temporary npx installation is referred to by its package name', () => {
  expect(chooseLauncher('/home/op/.npm/_npx/3c1f/node_modules/.bin/moult')).toBe('npx @moult/moult');
  expect(chooseLauncher('/srv/cluster/node_modules/.bin/moult')).toBe('npx moult');
});

test('every command is listed once, and its module exists', () => {
  const root = join(import.meta.dirname, '../../..');
  expect(new Set(programs.map(({ name }) => name)).size).toBe(programs.length);
  expect(programs.filter(({ main }) => !existsSync(join(root, `${main}.ts`)))).toEqual([]);
});

test.each(['consul/v1', 'etcd/v3', 'postgres/v2'])('%s names an image that ships with Moult', (image) => {
  expect(resolveShippedImage(image)).toBe(join(import.meta.dirname, '../../../images', image));
});

test.each(['etcd/v99', 'unknown/v1', 'guest/src', 'build'])(
  'the argument %s is passed on unchanged',
  (arg) => {
    expect(resolveShippedImage(arg)).toBe(arg);
  },
);
