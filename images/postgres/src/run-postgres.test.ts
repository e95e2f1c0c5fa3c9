// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

const script = readFileSync(join(import.meta.dirname, '../cluster/recovery/run-postgres'), 'utf8');

const [pageSize, fileSize] = [8192, 2 ** 20];
const [oldName, newName] = ['00000002000000010000002F', '00000003000000010000002F'];

/** The file that begins at 1/2F00000, with the headers of its first pages. The timeline switches in the last of its 128 pages. */
function createFile(pages: number): Buffer {
  const content = Buffer.alloc(fileSize);
  for (let page = 0; page < pages; page += 1)
    content.writeBigUInt64LE(BigInt(2 ** 32 + 0x2f * fileSize + page * pageSize), page * pageSize + 8);
  return content;
}

const usual = { oldPages: 128, newPages: 50, option: '--config-file=a', pid: '', history: '1/2FFFDC8' };

/** Runs the script on a standby, and returns whether the new timeline's file is left. */
function run(changes: Partial<typeof usual>): boolean {
  const { oldPages, newPages, option, pid, history } = { ...usual, ...changes };
  const folder = mkdtempSync(join(tmpdir(), 'moult-start-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'pg_wal'));
  const files = {
    [`pg_wal/${oldName}`]: createFile(oldPages),
    [`pg_wal/${newName}`]: createFile(newPages),
    'pg_wal/00000003.history': `1\t0/14F37EF0\tfirst\n\n2\t${history}\tsecond\n`,
    'standby.signal': '',
    'postmaster.pid': pid,
    'patroni.json': JSON.stringify({ postgresql: { bin_dir: folder } }),
    postgres: '#!/bin/sh\necho "$3"\n',
  };
  for (const [name, content] of Object.entries(files))
    writeFileSync(join(folder, name), content, { mode: 0o755 });
  const local = script.replace('/run/postgres', folder);
  const { stdout } = spawnSync('sh', ['-c', local, 'postgres', '-D', folder, option], { encoding: 'utf8' });
  expect(stdout).toBe(`${option}\n`);
  return existsSync(join(folder, 'pg_wal', newName));
}

test("a new timeline's first file is removed if it ends before the switch", () => {
  expect(run({})).toBe(false);
});

test.each([
  ['it reaches the switch', { newPages: 128 }],
  ["the old timeline's file is incomplete too", { oldPages: 20 }],
  ['the standby runs', { pid: `${String(process.pid)}\n` }],
  ['only a setting is read', { option: '-C' }],
  ['the history is unreadable', { history: 'damaged' }],
])('the file stays, and PostgreSQL runs, if %s', (_, changes) => {
  expect(run(changes)).toBe(true);
});
