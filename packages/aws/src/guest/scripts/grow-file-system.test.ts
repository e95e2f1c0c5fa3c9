// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { growFileSystemScript } from './grow-file-system.js';

/** Runs the script on a machine with a volume of 2,000 bytes. Returns its answer, and the commands that changed something. */
function run(args: readonly string[], { state = 'active', resizeExit = 0 } = {}): readonly string[] {
  const folder = mkdtempSync(join(tmpdir(), 'grow-script-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = join(folder, 'log');
  const programs = {
    findmnt: 'echo /dev/data',
    blockdev: 'echo 2000',
    dumpe2fs: "printf 'Block count: 10\\nBlock size: 100\\n'",
    e2fsck: `echo e2fsck >>${log}; exit 1`,
    resize2fs: `echo resize2fs >>${log}; exit ${String(resizeExit)}`,
    jq: `echo "$4" >>${log}`,
    systemctl: `case "$*" in
*BoundBy*) echo kv.service ;;
show*) echo ${state} ;;
reset-failed*) : ;;
*) echo "$*" >>${log} ;;
esac`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  spawnSync('sh', ['-s', '--', ...args], { input: growFileSystemScript, env });
  return readFileSync(log, 'utf8').trim().split('\n');
}

test('nothing grows before the instance sees the new size', () => {
  expect(run(['3000', 'online'])).toEqual(['again']);
});

test.each([
  ['active', []],
  ['inactive', []],
  ['failed', ['start --no-block kv.service']],
])('growing online restarts only a failed service (%s)', (state, started) => {
  expect(run(['2000', 'online'], { state })).toEqual(['resize2fs', ...started, 'done']);
});

test.each([
  [0, 'done'],
  [1, 'refused'],
])('growing offline starts the service again if resize2fs exits with %i', (resizeExit, answer) => {
  expect(run(['2000', 'offline'], { resizeExit })).toEqual([
    'stop kv.service',
    'stop moult-data.service',
    'e2fsck',
    'resize2fs',
    'start moult-data.service kv.service',
    answer,
  ]);
});
