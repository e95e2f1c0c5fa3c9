// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { splitUserDataScript } from './init-script.js';

function split(userData: string | Buffer) {
  const folder = mkdtempSync(join(tmpdir(), 'user-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'user-data.txt'), userData);
  execFileSync('sh', ['-c', splitUserDataScript, 'sh', folder]);
  const read = (kind: string) =>
    readdirSync(join(folder, kind)).map((name) => readFileSync(join(folder, kind, name), 'utf8'));
  return { scripts: read('scripts'), boothooks: read('boothooks') };
}

const script = '#!/bin/sh\necho ä\n';

test('a script is one part, also when it is compressed, and empty user data has none', () => {
  expect(split(script)).toEqual({ scripts: [script], boothooks: [] });
  expect(split(gzipSync(script))).toEqual({ scripts: [script], boothooks: [] });
  expect(split('')).toEqual({ scripts: [], boothooks: [] });
});

test.each(['\n', '\r\n'])('a MIME archive with line ends %j is split into boothooks and scripts', (end) => {
  const lines = [
    'Content-Type: multipart/mixed; boundary="==x=="',
    'MIME-Version: 1.0',
    '',
    '--==x==',
    'Content-Type: text/cloud-boothook',
    '',
    '#cloud-boothook',
    '#!/bin/sh',
    'echo early',
    '--==x==',
    'Content-Type: text/plain',
    'Content-Transfer-Encoding: base64',
    '',
    Buffer.from(script).toString('base64'),
    '--==x==--',
  ];
  expect(split(gzipSync(lines.join(end)))).toEqual({
    scripts: [script],
    boothooks: ['#!/bin/sh\necho early\n'],
  });
});
