// @module-tag programs
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { sha256 } from '../definition/contents.js';
import { decompress } from './decompress.js';

/** Level 1 has blocks of 100 kB, so this text takes several blocks and several pieces. */
const input = Array.from({ length: 6000 }, (_, line) => sha256(String(line))).join('\n');
const program = 'import bz2, sys; sys.stdout.buffer.write(bz2.compress(sys.stdin.buffer.read(), 1))';
const compressed = execFileSync('python3', ['-c', program], { input });

test('a bzip2 file of several blocks is decompressed while other work continues', async () => {
  let hasContinued = false;
  setImmediate(() => (hasContinued = true));
  expect(sha256(await decompress('Packages.bz2', compressed))).toBe(sha256(input));
  expect(hasContinued).toBe(true);
});

test('a truncated bzip2 file is rejected', async () => {
  await expect(decompress('Packages.bz2', compressed.subarray(0, 100_000))).rejects.toThrow();
});

test('a bzip2 file of a few bytes is decompressed', async () => {
  const small = execFileSync('python3', ['-c', program], { input: 'small' });
  expect(String(await decompress('Packages.bz2', small))).toBe('small');
});
