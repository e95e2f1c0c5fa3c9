// @module-tag programs
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { trialUserData } from './trial-user-data.js';

/** Parses the user data with Python's email package, as cloud-init does. */
function partsOf(original?: string | Buffer): [string, string][] {
  const wrapped = trialUserData(
    original === undefined ? undefined : Buffer.from(original).toString('base64'),
  );
  const read = `import email, json, sys
parts = email.message_from_bytes(sys.stdin.buffer.read()).walk()
print(json.dumps([[p.get_content_type(), p.get_payload(decode=True).decode()] for p in parts if not p.is_multipart()]))`;
  const input = gunzipSync(Buffer.from(wrapped ?? '', 'base64'));
  return JSON.parse(execFileSync('python3', ['-c', read], { input, encoding: 'utf8' })) as [string, string][];
}

const hook = [
  'text/cloud-boothook',
  expect.stringMatching(/^#cloud-boothook\n#!\/bin\/sh\n[^]*BEGIN SSH HOST KEY KEYS/),
];
const script = `#!/bin/sh\r\necho ä ${'x'.repeat(200)}\n`;

test("the node's user data follows a boothook that prints the host keys, byte for byte", () => {
  expect(partsOf(script)).toEqual([hook, ['text/plain', script]]);
  expect(partsOf(gzipSync(script))).toEqual([hook, ['text/plain', script]]);
  expect(partsOf()).toEqual([hook]);
});

test('a MIME archive keeps its parts', () => {
  const archive =
    'Content-Type: multipart/mixed; boundary="B"\n\n--B\nContent-Type: text/cloud-config\n\na: ä\n--B--\n';
  expect(partsOf(archive)).toEqual([hook, ['text/cloud-config', 'a: ä']]);
});

test.each(['{"ignition":{}}', `#!/bin/sh\n#${randomBytes(20_000).toString('base64')}`])(
  'user data for another program, or too large to wrap, is passed on unchanged (%#)',
  (text) => {
    const original = Buffer.from(text).toString('base64');
    expect(trialUserData(original)).toBe(original);
  },
);
