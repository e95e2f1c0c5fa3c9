// @module-tag programs
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shellViolations } from '@moult/guest-files/shell-rules';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');
const scripts = ['files/lib', 'provision', 'tests'].flatMap((folder) =>
  readdirSync(join(root, 'recipe', folder)).map((name) => join('recipe', folder, name)),
);

test.each([
  ...scripts,
  'cluster/apply-settings',
  'cluster/install-extensions.sh',
  'cluster/recovery/configure-recovery',
  'cluster/recovery/run-postgres',
  'cluster/test-settings.sh',
])('%s follows the rules for shell scripts', (script) => {
  expect(shellViolations(join(root, script))).toEqual([]);
});
