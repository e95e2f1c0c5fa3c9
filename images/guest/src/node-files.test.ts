// @module-tag programs
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { guestFiles, runAsProgram } from '../node/index.js';
import { shellViolations } from '../shell-rules/index.js';

/** The folder of an image definition, against which relative paths are resolved. */
const definition = join(import.meta.dirname, '../../etcd/v1');
const files = [...guestFiles({ base: 'debian-11-amd64-*' }), runAsProgram].map(({ from, to, mode }) => ({
  path: join(definition, from),
  to,
  mode,
}));

test('only Debian 11, whose curl cannot sign AWS requests, gets signing.sh', () => {
  const signs = (base: string): boolean => guestFiles({ base }).some(({ to }) => to.endsWith('/signing.sh'));
  expect(['debian-11-amd64-*', 'debian-12-amd64-*', 'debian-13-amd64-*'].map(signs)).toEqual([
    true,
    false,
    false,
  ]);
});

test('every file exists and has its own destination', () => {
  for (const { path } of files) expect(existsSync(path)).toBe(true);
  expect(new Set(files.map(({ to }) => to)).size).toBe(files.length);
});

const scripts = files.filter(({ to, mode }) => mode === 0o755 || /\.(ba)?sh$/.test(to));

test.each(scripts)(
  '$to follows the rules for shell scripts, and has a shebang if it is executable',
  ({ path, mode }) => {
    expect(shellViolations(path)).toEqual([]);
    // Sourced files are not executable and have no shebang.
    expect(/^#!\/bin\/(ba)?sh\n/.test(readFileSync(path, 'utf8'))).toBe(mode === 0o755);
  },
);

test('a file of this edition names no service', () => {
  for (const { path } of files) {
    expect(readFileSync(path, 'utf8')).not.toMatch(/consul|etcd/);
  }
});
