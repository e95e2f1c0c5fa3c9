import { mkdtemp, rm, truncate, writeFile } from 'node:fs/promises';
import { rootCertificates } from 'node:tls';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { authoritiesOf } from './authorities.js';

const [certificate = ''] = rootCertificates;
let path = '';
beforeAll(async () => (path = join(await mkdtemp(join(tmpdir(), 'moult-authorities-')), 'our authorities')));
afterAll(() => rm(join(path, '..'), { recursive: true, force: true }));

test.each([
  ['with a byte-order mark', Buffer.from(`\ufeff${certificate}`)],
  ['by Windows PowerShell', Buffer.from(`\ufeff${certificate.replaceAll('\n', '\r\n')}`, 'utf16le')],
])('a CA bundle saved %s is read the same', async (_how, bytes) => {
  await writeFile(path, bytes);
  expect(authoritiesOf({ AWS_CA_BUNDLE: path })).toEqual([...rootCertificates, certificate]);
});

test('a CA bundle is found despite quotes or spaces around its path', async () => {
  await writeFile(path, certificate);
  for (const name of [`${path}\r`, ` ${path}`, `"${path}"`, `\ufeff${path}`]) {
    expect(authoritiesOf({ AWS_CA_BUNDLE: name })).toEqual([...rootCertificates, certificate]);
  }
});

test('an invalid CA bundle is refused with the variable’s name, and an oversized one is not read', async () => {
  await writeFile(path, 'ssh-ed25519 AAAA');
  expect(() => authoritiesOf({ AWS_CA_BUNDLE: path })).toThrow(/^AWS_CA_BUNDLE names .*holds no certificate/);
  await truncate(path, 16 * 1024 * 1024 + 1);
  expect(() => authoritiesOf({ AWS_CA_BUNDLE: path })).toThrow(/^AWS_CA_BUNDLE names .*longer than 16 MiB/);
});
