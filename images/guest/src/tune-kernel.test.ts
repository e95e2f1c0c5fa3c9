// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { shellViolations } from '../shell-rules/index.js';

const scripts = join(import.meta.dirname, '../cluster');
const targets = [
  'proc/sys/vm/swappiness',
  'sys/kernel/mm/transparent_hugepage/enabled',
  'sys/dev/block/259:1/queue/read_ahead_kb',
];
const virtualMachine = 'echo none; exit 1';

/** Runs the script with its absolute paths redirected to a temporary folder, and returns the values of the three targets. */
function tune(detection: string, more: Readonly<Record<string, string>> = {}): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'tune-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const files = {
    ...Object.fromEntries(targets.map((path) => [path, 'old'])),
    'bin/systemd-detect-virt': `#!/bin/sh\n${detection}`,
    'bin/mountpoint': '#!/bin/sh\necho 259:1',
    'usr/lib/moult/kernel.conf':
      '# Comment\nno.such = 1\nvm.swappiness = 1\ntransparent_hugepage/enabled = never\nqueue/read_ahead_kb = 4\n',
    ...more,
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  }
  const text = readFileSync(join(scripts, 'tune-kernel'), 'utf8').replaceAll(
    /(?<!\w)\/(proc|sys|etc|usr)\//g,
    `${root}$&`,
  );
  const env = { PATH: `${root}/bin:${process.env['PATH'] ?? ''}` };
  expect(spawnSync('sh', ['-c', text], { env }).status).toBe(0);
  return targets.map((path) => readFileSync(join(root, path), 'utf8').trim());
}

test('a virtual machine gets every setting that its kernel has', () => {
  expect(tune(virtualMachine)).toEqual(['1', 'never', '4']);
});

test("a container never changes its host's kernel, even if the detection fails", () => {
  for (const detection of ['echo docker', 'exit 127']) expect(tune(detection)).toEqual(['old', 'old', 'old']);
});

test("the user's files take precedence", () => {
  const own = {
    'etc/sysctl.d/90-own.conf': 'vm.swappiness=10\n',
    'etc/moult/kernel.conf': '\uFEFFqueue/read_ahead_kb=64\r\ntransparent_hugepage/enabled = madvise',
  };
  expect(tune(virtualMachine, own)).toEqual(['old', 'madvise', '64']);
});

test.each(['tune-kernel', 'as-test-node'])('%s follows the rules for shell scripts', (name) => {
  expect(shellViolations(join(scripts, name))).toEqual([]);
});
