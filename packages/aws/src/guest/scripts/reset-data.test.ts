// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dataPath } from '../protocol.js';
import { readFilesScript, resetDataScript } from './reset-data.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'reset-script-'));
  mkdirSync(join(folder, 'data/kv/log'), { recursive: true });
  writeFileSync(join(folder, 'data/kv/log/1'), 'old');
  writeFileSync(join(folder, 'data/kv/major'), '15\n');
  writeFileSync(join(folder, 'data/identity'), 'node=kv-1');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** The kind and the text of a script's answer. */
function run(script: string, state: string, ...words: string[]): string[] {
  const programs = {
    mountpoint: 'true',
    chown: 'true',
    sync: 'true',
    setpriv: `echo "$1" >>${folder}/users; shift 4; exec "$@" 7<&-`,
    systemctl: `echo ${state}`,
    jq: 'printf "%s %s" "$4" "$7"',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  // Descriptor 7 stands for root's privileges: a link through it dangles once setpriv has closed it.
  const text = `exec 7<${folder}\n${script.replaceAll(dataPath, join(folder, 'data'))}`;
  return spawnSync('sh', ['-c', text, 'script', ...words], { encoding: 'utf8', env }).stdout.split(' ');
}

const files = () => readdirSync(join(folder, 'data'), { recursive: true }).sort();

test('the directory is emptied, and gets the copied and the empty files', () => {
  const [, copied = ''] = run(readFilesScript, 'active', 'kv/major', 'absent');
  const words = ['kv', 'clear', 'kv', ...copied.split(','), 'create', 'founded'];
  expect(run(resetDataScript, 'inactive', ...words)[0]).toBe('done');
  expect(files()).toEqual(['founded', 'identity', 'kv', 'kv/major']);
  expect(readFileSync(join(folder, 'data/kv/major'), 'utf8')).toBe('15\n');
});

test.each([
  ['kv/major', 'root/secret', ['write', 'kv/major', btoa('15')]],
  ['kv/log', 'root', ['create', 'kv/log/secret']],
  ['kv/log', '.', ['clear', 'kv/log/root']],
])('a link at %s to %s leads %j to no file of root', (name, target, words) => {
  mkdirSync(join(folder, 'root'));
  writeFileSync(join(folder, 'root/secret'), 'of root');
  rmSync(join(folder, 'data', name), { recursive: true });
  symlinkSync(`/proc/self/fd/7/${target}`, join(folder, 'data', name));
  run(resetDataScript, 'inactive', 'kv', ...words);
  expect(readFileSync(join(folder, 'root/secret'), 'utf8')).toBe('of root');
});

test("a file is copied as the service's user, and a link is refused", () => {
  expect(run(readFilesScript, 'active', 'kv/major')[0]).toBe('done');
  expect(readFileSync(join(folder, 'users'), 'utf8')).toBe('--reuid=kv\n');
  symlinkSync('../identity', join(folder, 'data/kv/link'));
  expect(run(readFilesScript, 'active', 'kv/link').join(' ')).toMatch(/^refused .*not a regular file/);
});

test('nothing is deleted while the service runs', () => {
  expect(run(resetDataScript, 'active', 'kv', 'clear', 'kv')[0]).toBe('refused');
  expect(files()).toContain('kv/log/1');
});
