// @module-tag programs
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shellViolations } from '../shell-rules/index.js';

const script = join(import.meta.dirname, '../cluster/save-log');
const mib = 2 ** 20;
// The journal has the numbers up to ENTRIES, and its cursor is the last one printed.
const programs = `mountpoint() { $MOUNTED; }
df() { echo "$FREE"; }
journalctl() { file=\${5#*=}; seq $(($(cat "$file" 2>/dev/null) + 1)) "$ENTRIES"; echo "$ENTRIES" >"$file"; }
`;

function createMachine() {
  const root = mkdtempSync(join(tmpdir(), 'save-log-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const volume = join(root, 'data');
  mkdirSync(volume);
  const text = readFileSync(script, 'utf8').replaceAll(/\/(var\/lib\/moult|run|etc)\//g, `${root}/`);
  const env = { PATH: process.env['PATH'], MOUNTED: 'true', FREE: String(128 * mib) };
  return {
    log: join(volume, 'moult-log/current'),
    list: () => readdirSync(volume, { recursive: true, encoding: 'utf8' }).sort(),
    save: (entries: number, more = {}) =>
      execFileSync('sh', ['-c', programs + text], { env: { ...env, ENTRIES: String(entries), ...more } }),
  };
}

test('each entry is saved once, on a line of its own', () => {
  const { save, log } = createMachine();
  save(2);
  save(2);
  writeFileSync(log, 'half', { flag: 'a' });
  save(3);
  expect(readFileSync(log, 'utf8')).toBe('1\n2\nhalf\n3\n');
  expect(shellViolations(script)).toEqual([]);
});

test.each([{ MOUNTED: 'false' }, { FREE: String(127 * mib) }])(
  'with %j, the entries are saved later',
  (fault) => {
    const { save, log, list } = createMachine();
    save(1, fault);
    expect(list()).toEqual([]);
    save(2);
    expect(readFileSync(log, 'utf8')).toBe('1\n2\n');
  },
);

test('the log has two files of limited size, in a folder of its own', () => {
  const { save, log, list } = createMachine();
  for (const entries of [1, 2, 3]) {
    save(entries);
    expect(readFileSync(log, 'utf8').length).toBe(2);
    truncateSync(log, 32 * mib);
  }
  expect(list()).toEqual(['moult-log', 'moult-log/current', 'moult-log/previous']);
});
