// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dataPath } from '../protocol.js';
import { mountScript } from './mount.js';
import { readFilesScript } from './reset-data.js';
import { stopServiceScript } from './stop-service.js';

const failing = "echo 'Input/output error' >&2; exit 1";

/** Runs a script on a fake machine whose mounted volume fails every read and flush. */
function runOnBroken(script: string, args: readonly string[], overrides: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'unreadable-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const programs = {
    base64: failing,
    cat: failing,
    setpriv: 'shift 4; exec "$@"',
    sync: failing,
    curl: 'exit 1',
    jq: 'echo "$4"',
    systemctl: '[ "$1" = show ] && echo failed',
    mountpoint: `[ ! -e ${folder}/released ]`,
    umount: `: >${folder}/released`,
    ...overrides,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const words = ['-c', script.replaceAll(dataPath, folder), 'script', ...args];
  const { stdout } = spawnSync('sh', words, { encoding: 'utf8', env });
  return [stdout.trim(), existsSync(join(folder, 'released')) ? 'released' : 'mounted'];
}

test('a volume whose flush fails is released', () => {
  expect(runOnBroken(stopServiceScript, ['kv'])).toEqual(['done', 'released']);
});

test('a volume whose flush is slow stays mounted', () => {
  expect(runOnBroken(stopServiceScript, ['kv'], { sync: 'exec sleep 30' })).toEqual(['again', 'mounted']);
});

test('an unreadable mount is replaced, unless the service runs', () => {
  const args = ['vol-1', 'kv-1', 'never', 'kv'];
  expect(runOnBroken(mountScript, args)).toEqual(['again', 'released']);
  expect(runOnBroken(mountScript, args, { systemctl: 'echo active' })).toEqual(['refused', 'mounted']);
});

test('an unreadable file is not copied as a missing one', () => {
  expect(runOnBroken(readFilesScript, ['kv/key'])).toEqual(['again', 'mounted']);
});
