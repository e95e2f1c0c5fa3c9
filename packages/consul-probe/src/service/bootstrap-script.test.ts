// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { bootstrapScript } from './logins.js';

let folder: string;
let resetFile: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'consul-bootstrap-'));
  resetFile = join(folder, 'acl-bootstrap-reset');
  const programs = {
    curl: `if [ "$(cat ${resetFile})" = 7 ]; then echo SecretID; else echo 'reset index: 7'; fi`,
    setpriv: 'shift 4; exec "$@" 7<&-',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Descriptor 7 stands for root's privileges: a link through it dangles once `setpriv` has closed it. */
function bootstrap(): string {
  const script = `exec 7<${folder}\n${bootstrapScript.replace('/var/lib/moult/data/consul', folder)}`;
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  return spawnSync('sh', ['-euc', script], { encoding: 'utf8', env }).stdout;
}

test('the reset file allows a second bootstrap, and is removed afterwards', () => {
  expect([bootstrap(), existsSync(resetFile)]).toEqual(['SecretID', false]);
});

test('nothing is written through a link in place of the reset file', () => {
  writeFileSync(join(folder, 'secret'), 'of root');
  symlinkSync('/proc/self/fd/7/secret', resetFile);
  expect([bootstrap(), readFileSync(join(folder, 'secret'), 'utf8')]).toEqual(['', 'of root']);
});
