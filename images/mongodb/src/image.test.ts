import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellSins } from '@moult/guest-files/shell-rules';
import { loadDefinition } from '@moult/image-builder';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');
const scripts = ['files', 'provision', 'tests']
  .flatMap((folder) => readdirSync(join(root, folder)).map((name) => join(folder, name)))
  .filter((path) => !path.endsWith('.service'));

test('the definition is valid, and its files exist', async () => {
  const { definition } = await loadDefinition(join(root, 'v1'));
  expect(definition).toMatchObject({ name: 'mongodb', version: 'v1' });
});

test.each(scripts)('%s follows the rules for shell scripts', (script) => {
  expect(shellSins(join(root, script))).toEqual([]);
});
