import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { shippedDescriptions } from '../files.js';
import { described, ledger } from '../test-support/ledger.js';
import { inlineDescription, loadDescription, parseDescription } from './load.js';

const script = '# Prints {braces}, which are no placeholder.\necho "${1} é"\n';

async function loadWith(path: string | string[], content: string | Uint8Array) {
  const folder = await mkdtemp(join(tmpdir(), 'moult-scripts-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'ledger'));
  await writeFile(join(folder, 'ledger/tool.sh'), content);
  const file = { name: 'ledger', path: join(folder, 'ledger.moult.yaml') };
  await writeFile(file.path, stringify({ programs: { tool: { script: { file: path } } }, ...ledger }));
  return loadDescription(file);
}

test.each([
  ['LF', 'ledger/tool.sh', script],
  ['CRLF and a byte-order mark', './ledger/tool.sh', `\uFEFF${script.replaceAll('\n', '\r\n')}`],
  ['UTF-16', 'ledger\\tool.sh', Buffer.from(`\uFEFF${script}`, 'utf16le')],
])('a script file with %s has the digest of its text', async (_form, path, content) => {
  expect((await loadWith(path, content)).digest).toBe(described({ programs: { tool: { script } } }).digest);
});

test('a list of files is one script, in which each file begins on a new line', async () => {
  const { description } = await loadWith(['ledger/tool.sh', 'ledger/tool.sh'], 'true');
  expect(description.programs?.['tool']?.script).toBe('true\ntrue');
  await expect(loadWith(['ledger/tool.sh', 'gone.sh'], 'true')).rejects.toThrow(
    'script: gone.sh cannot be read',
  );
});

test('an edit of a script file changes the digest', async () => {
  const [one, other] = [await loadWith('ledger/tool.sh', 'true'), await loadWith('ledger/tool.sh', 'false')];
  expect(one.digest).not.toBe(other.digest);
});

test.each([
  ['ledger/other.sh', script, 'there is no such file'],
  ['ledger', script, 'there is no such file'],
  ['../tool.sh', script, "in the description's folder"],
  ['/etc/hostname', script, "in the description's folder"],
  ['ledger/tool.sh', Buffer.from(script, 'latin1'), 'not text in UTF-8'],
  ['ledger/tool.sh', '#'.repeat(65_537), 'larger than 64 KiB'],
])('the script file %s is refused with its line (%#)', async (path, content, cause) => {
  await expect(loadWith(path, content)).rejects.toThrow(
    new RegExp(`yaml:3: programs.tool.script: .*${cause}`),
  );
});

/** A folder with a private file, and beside it the package `store/ledger`, whose description names this script file. */
async function createPackage(scriptPath: string): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'moult-links-'));
  onTestFinished(() => rm(root, { recursive: true }));
  for (const folder of ['store/ledger/scripts', 'store/ledger-private', 'project'])
    await mkdir(join(root, folder), { recursive: true });
  await writeFile(join(root, 'store/ledger-private/tool.sh'), 'private');
  await writeFile(join(root, 'store/ledger/scripts/tool.sh'), script);
  const description = { programs: { tool: { script: { file: scriptPath } } }, ...ledger };
  await writeFile(join(root, 'store/ledger/ledger.moult.yaml'), stringify(description));
  return root;
}

async function loadScript(folder: string): Promise<string | undefined> {
  const { description } = await loadDescription({ name: 'ledger', path: join(folder, 'ledger.moult.yaml') });
  return description.programs?.['tool']?.script;
}

test.each([
  ['link', '../ledger-private/tool.sh'],
  ['link/tool.sh', '../ledger-private'],
])('the script file %s is refused if its link leads out of the folder', async (path, target) => {
  const folder = join(await createPackage(path), 'store/ledger');
  await symlink(target, join(folder, 'link'));
  await expect(loadScript(folder)).rejects.toThrow("a link leads out of the description's folder");
});

test('a link may stay within the folder, and the whole package may be a link', async () => {
  const root = await createPackage('link/tool.sh');
  await symlink('scripts', join(root, 'store/ledger/link'));
  await symlink('../store/ledger', join(root, 'project/ledger'));
  expect(await loadScript(join(root, 'project/ledger'))).toBe(script);
});

test('a description and its scripts may be linked into a project one by one', async () => {
  const root = await createPackage('scripts/tool.sh');
  for (const name of ['ledger.moult.yaml', 'scripts'])
    await symlink(`../store/ledger/${name}`, join(root, 'project', name));
  expect(await loadScript(join(root, 'project'))).toBe(script);
});

test('script files are limited to 1 MiB in total, and none is read after that', () => {
  const files = Array.from({ length: 1000 }, (_, at) => [`f${String(at)}`, { file: 'large' }] as const);
  const text = stringify({ ...ledger, create: { files: Object.fromEntries(files) } });
  let reads = 0;
  const read = (): Uint8Array => {
    reads += 1;
    return Buffer.alloc(64 * 1024, '#');
  };
  expect(() => parseDescription({ name: 'ledger', path: 'l.moult.yaml' }, Buffer.from(text), read)).toThrow(
    /^l.moult.yaml:\d+: create.files.f16: .*more than 1 MiB in total$/,
  );
  expect(reads).toBe(17);
});

test.each(shippedDescriptions())(
  'the printed description of $name needs no other file, and has the same digest',
  async (file) => {
    const printed = parseDescription(file, Buffer.from(await inlineDescription(file)));
    expect(printed.digest).toBe((await loadDescription(file)).digest);
  },
);
