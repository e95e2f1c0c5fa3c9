// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { dataDirectories } from '../client/facts.js';
import { layoutScript, oldFile } from './files.js';

/** A folder with these empty files. */
function folderWith(...files: string[]): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'moult-files-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const file of files) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
  return folder;
}

function run(input: string, ...words: string[]): string {
  return execFileSync('sh', ['-s', '--', ...words], { input, encoding: 'utf8' });
}

test.each(['[/a/data, /b/my data]', '["/a/data","/b/my data"]'])(
  'the directories in %s are read',
  (value) => {
    expect(dataDirectories(new Map([['data_file_directories', value]]))).toEqual(['/a/data', '/b/my data']);
  },
);

test.each([
  ['shop/orders-1/nb-1-big-Data.db', true],
  ['shop/orders-1/.by_item/nb-1-big-Data.db', true],
  ['backups/orders-1/me-1-big-Data.db', true],
  ['shop/orders-1/oa-1-big-Data.db', false],
  ['shop/orders-1/da-1-bti-Data.db', false],
  ['shop/orders-1/snapshots/monday/nb-1-big-Data.db', false],
  ['shop/orders-1/backups/nb-1-big-Data.db', false],
])('%s needs rewriting: %s', (file, isOld) => {
  expect(run(`${oldFile}\nold_file "$@"`, folderWith(file)) !== '').toBe(isOld);
});

test('directories in one folder are accepted', () => {
  const home = folderWith('data/x', 'commit log/x');
  expect(run(layoutScript, `${home}/data`, `${home}/commit log`)).toBe('');
});

test('a directory elsewhere is reported, also behind a link', () => {
  const [home, other] = [folderWith('data/x'), folderWith('x')];
  symlinkSync(other, `${home}/hints`);
  expect(run(layoutScript, `${home}/data`, other, `${home}/hints`).match(/is outside/g)).toHaveLength(2);
});

test('a data directory at the top of the file system is reported', () => {
  expect(run(layoutScript, '/usr', '/usr/share')).toContain('/usr is in /,');
});
