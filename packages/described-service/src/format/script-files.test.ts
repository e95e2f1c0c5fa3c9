import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { shippedDescriptions } from '../files.js';
import { described, ledger } from '../test-support/ledger.js';
import { inlineDescription, loadDescription, parseDescription } from './load.js';

const script = '# Prints {braces}, which are no placeholder.\necho "${1} é"\n';

async function loadWith(path: string, content: string | Uint8Array) {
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

test.each(shippedDescriptions())(
  'the printed description of $name needs no other file, and has the same digest',
  async (file) => {
    const printed = parseDescription(file, Buffer.from(await inlineDescription(file)));
    expect(printed.digest).toBe((await loadDescription(file)).digest);
  },
);
