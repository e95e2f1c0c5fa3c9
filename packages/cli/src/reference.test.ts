import { readdir, readFile, writeFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import { capabilityTable } from './testing/capability-table.js';
import {
  adoptedCommandList,
  definedCommandList,
  exitCodeTable,
  moultCommandList,
  releaseCommandList,
} from './testing/command-reference.js';
import { configurationTable } from './testing/configuration-table.js';
import { deadlinesTable, settingsTable } from './testing/engine-tables.js';
import { versionTable } from './testing/version-table.js';

const tables: readonly (readonly [page: string, name: string, made: () => string | Promise<string>])[] = [
  ['reference/capabilities', 'capabilities', capabilityTable],
  ['reference/configuration', 'settings', configurationTable],
  ['reference/engine-settings', 'settings', settingsTable],
  ['reference/engine-settings', 'deadlines', deadlinesTable],
  ['reference/commands', 'defined', definedCommandList],
  ['reference/commands', 'release', releaseCommandList],
  ['reference/commands', 'moult', moultCommandList],
  ['reference/commands', 'adopted', adoptedCommandList],
  ['reference/commands', 'exit-codes', exitCodeTable],
  ['hosts-and-versions', 'versions', versionTable],
];

/** Normalizes a Markdown table by removing the blank lines, column padding and escapes that the formatter adds. */
function plain(table: string): string {
  return table
    .split('\n')
    .map((line) => line.replaceAll('\\*', '*').replaceAll(/ +/g, ' ').replaceAll(/-{3,}/g, '---').trim())
    .filter((line) => line !== '')
    .join('\n');
}

test.each(tables)('docs/%s.md has the generated table of %s', async (page, name, made) => {
  const path = new URL(`../../../docs/${page}.md`, import.meta.url);
  const [begin, end] = [`<!-- ${name}:begin -->`, `<!-- ${name}:end -->`];
  const text = await readFile(path, 'utf8');
  const [before = '', rest = ''] = text.split(begin);
  const [table = '', after = ''] = rest.split(end);
  if (process.env['UPDATE_REFERENCE'] === '1') {
    await writeFile(path, `${before}${begin}\n\n${await made()}\n\n${end}${after}`);
    return;
  }
  const again = 'regenerate it: UPDATE_REFERENCE=1 npx nx test cli --skip-nx-cache, then npm run format';
  expect(plain(table), again).toBe(plain(await made()));
});

/** The source files of these packages, excluding tests. */
async function sources(folders: readonly string[]): Promise<readonly string[]> {
  const read = folders.map(async (folder) => {
    const at = new URL(`../../${folder}/src/`, import.meta.url);
    const files = (await readdir(at, { recursive: true })).filter((file) => /(?<!\.test)\.ts$/.test(file));
    return Promise.all(files.map((file) => readFile(new URL(file, at), 'utf8')));
  });
  return (await Promise.all(read)).flat();
}

const pageOf = (name: string): Promise<string> =>
  readFile(new URL(`../../../docs/reference/${name}.md`, import.meta.url), 'utf8');

/** Internal variables that need no documentation: Nx targets, the image builder and `Cluster` set them for their own child processes. */
const internal = ['MOULT_OUTCOME_FILE', 'MOULT_NX', 'MOULT_IMAGE', 'MOULT_VERSION'];

test('docs/reference/configuration.md names every variable that the commands and the image builder read', async () => {
  const page = await pageOf('configuration');
  const names = (await sources(['cli', 'operator', 'image-builder'])).flatMap((text) =>
    [...text.matchAll(/'(MOULT_[A-Z_]+)'/g)].map(([, name = '']) => name),
  );
  expect(names).toContain('MOULT_HOME');
  expect(names.filter((name) => !internal.includes(name) && !page.includes(`\`${name}\``))).toEqual([]);
});
