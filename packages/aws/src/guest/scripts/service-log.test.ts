// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dataPath, volumeStatePath } from '../protocol.js';
import { serviceLogScript } from './service-log.js';

const line = (day: number, host: string) => `2026-01-0${String(day)}T00:00:00.000000+0000 ${host} kv[1]: é\n`;

/** Runs the script on a volume with these files. The file `closed` appears once a saved log has been read to its end. */
function print(files: Record<string, string>, since = '1970-01-01T00:00:01', reader = 'cat'): string {
  const cwd = mkdtempSync(join(tmpdir(), 'service-log-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  mkdirSync(join(cwd, 'moult-log'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, 'moult-log', name), text);
  writeFileSync(join(cwd, 'journalctl'), `#!/bin/sh\nprintf '${line(4, 'b')}'`, { mode: 0o755 });
  return execFileSync('sh', ['-c', `PATH=.:$PATH sh -s kv ${since} | ${reader}`], {
    cwd,
    encoding: 'utf8',
    input: `tr() { command tr "$@" && touch closed; }\n${serviceLogScript.replaceAll(dataPath, cwd).replaceAll(volumeStatePath, `${cwd}/moult-log`)}`,
  });
}

test('the saved lines precede the journal, and none appears twice', () => {
  const files = { previous: `${line(1, 'b')}  more\n`, current: line(2, 'a') + line(4, 'b') };
  expect(print(files)).toBe(files.previous + files.current);
  expect(print(files, '2026-01-02T00:00:00')).toBe(files.current);
  expect(print({})).toBe(line(4, 'b'));
});

test('no file of the volume is open while the reader is slow', () => {
  const reader = '{ read -r line; sleep 0.2; ls; }';
  expect(print({ current: line(1, 'a').repeat(50_000) }, undefined, reader)).toContain('closed');
});

test('a stalled volume is not read', () => {
  expect(print({ current: line(1, 'a'), stalled: '12' })).toBe(line(4, 'b'));
});
