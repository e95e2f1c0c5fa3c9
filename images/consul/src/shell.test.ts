// @module-tag programs
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellViolations } from '@moult/guest-files/shell-rules';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');
const folders = ['files/lib', 'provision', 'tests'].map((folder) => join('recipe', folder));
const scripts = [...folders, 'recipe/files/lib']
  .flatMap((folder) => readdirSync(join(root, folder)).map((name) => join(folder, name)))
  .filter((name) => !/\.(conf|nft)$/.test(name));

test.each([...scripts, 'cluster/apply-settings', 'cluster/test-settings.sh'])(
  '%s follows the rules for shell scripts',
  (script) => {
    expect(shellViolations(join(root, script), ['consul_type'])).toEqual([]);
  },
);
