import { expect, test } from 'vitest';
import { readableBy, readerAt } from './line-endings.js';

const clean = '#!/bin/sh\nmkdir -p /opt/demo\necho "für alle" >/opt/demo/hello\n';
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, 'utf16le');

test.each([
  ['Windows line endings', Buffer.from(clean.replaceAll('\n', '\r\n'))],
  ['a byte-order mark', Buffer.from(`\ufeff${clean}`)],
  ['both', Buffer.from(`\ufeff${clean.replaceAll('\n', '\r\n')}`)],
  ['UTF-16 of Windows', utf16(clean.replaceAll('\n', '\r\n'))],
  ['UTF-16 in the other byte order', utf16(clean).swap16()],
])('a script saved with %s is the same script', (_how, bytes) => {
  expect(readableBy('interpreter', bytes).toString()).toBe(clean);
});

test.each([
  ['as it should be', Buffer.from(clean)],
  ['without a last newline, which no shell needs', Buffer.from(clean.trimEnd())],
  ['in Latin-1', Buffer.from(clean, 'latin1')],
  ['with an archive behind it', Buffer.from([...Buffer.from(clean), 0, 13, 10, 0xff])],
  ['empty', Buffer.alloc(0)],
])('a script that is %s keeps every byte, and with it the digest of its definition', (_how, bytes) => {
  expect(readableBy('interpreter', bytes).equals(bytes)).toBe(true);
});

test('a cron table gets a final newline, without which cron ignores it', () => {
  const table = '0 3 * * * root /usr/local/bin/backup';
  expect(readerAt('/etc/cron.d/backup', Buffer.from(table))).toBe('cron');
  expect(readableBy('cron', Buffer.from(`0 1 * * * root x\r\n${table}`)).toString()).toBe(
    `0 1 * * * root x\n${table}\n`,
  );
  expect(readableBy('cron', Buffer.from(`${table}\n`)).toString()).toBe(`${table}\n`);
});

test.each([
  ['/usr/local/bin/demo', '\ufeff#!/bin/sh\r\ntrue\r\n', 'interpreter'],
  ['/usr/lib/demo/functions.sh', 'f() { :; }\r\n', 'interpreter'],
  ['/etc/default/demo', 'A=1\r\n', 'interpreter'],
  ['/etc/demo.ini', '[a]\r\nb=1\r\n', 'other'],
  ['/srv/www/index.html', '\ufeff<p>\r\n', 'other'],
])('a file at %s with %j is for: %s', (to, text, reader) => {
  const bytes = Buffer.from(text);
  expect(readerAt(to, bytes)).toBe(reader);
  if (reader === 'other') expect(readableBy(reader, bytes).equals(bytes)).toBe(true);
});
