import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderWith } from '../../testing/definitions.js';
import { findProjectFolder } from './project-folder.js';

function createProject(): { root: string; inner: string } {
  const root = folderWith({ 'moult.config.ts': '' });
  mkdirSync(join(root, 'a/b'), { recursive: true });
  return { root, inner: join(root, 'a/b') };
}

test('the definition of a parent folder is found, but not beyond the Git repository', () => {
  const { root, inner } = createProject();
  expect(findProjectFolder(inner)).toBe(root);
  mkdirSync(join(root, 'a/.git'));
  expect(findProjectFolder(inner)).toBe(inner);
});

test("another user's file in a parent folder is ignored", () => {
  const { inner } = createProject();
  expect(findProjectFolder(inner, (path) => (path === inner ? 70_001 : 70_002))).toBe(inner);
});
