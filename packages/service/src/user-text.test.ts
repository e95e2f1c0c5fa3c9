import { expect, test } from 'vitest';
import { cleanValue, decodeText } from './user-text.js';

const clean = 'größe\n✓\n';
const marked = `\ufeff${clean.replaceAll('\n', '\r\n')}`;

test.each([
  ['UTF-8', Buffer.from(clean)],
  ['UTF-8 with a byte-order mark and CRLF', Buffer.from(marked)],
  ['UTF-16, little-endian', Buffer.from(marked, 'utf16le')],
  ['UTF-16, big-endian', Buffer.from(marked, 'utf16le').swap16()],
])('a file in %s gives the same text', (_, bytes) => {
  expect(decodeText(bytes)).toBe(clean);
});

test.each(['a b', 'a b\r', ' a b  ', '\ufeffa b', '"a b"\r', "'a b'"])('the value %j is cleaned', (value) => {
  expect(cleanValue(value)).toBe('a b');
});

test('a quote that does not enclose the value stays', () => {
  expect(cleanValue(`"a' `)).toBe(`"a'`);
});
