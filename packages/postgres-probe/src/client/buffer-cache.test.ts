import { expect, test } from 'vitest';
import { openBufferCache } from './buffer-cache.js';
import { isTrustedSchema } from './safe-reads.js';

test.each([
  ['calls an extension in the schema of a superuser', true, 2],
  ["calls no extension in an application's schema", false, 0],
])('warming %s', async (_, isTrusted, count) => {
  const statements: string[] = [];
  const query = (text: string) => {
    statements.push(text);
    const isFound = text.includes('pg_extension') && (isTrusted || !text.includes(isTrustedSchema));
    return Promise.resolve(isFound ? [{ name: 'tools' }] : []);
  };
  const cache = openBufferCache((work) => work({ query }), 1_000);
  await cache.list(10);
  await cache.load('shop', []);
  expect(statements.filter((text) => text.includes('tools.pg_'))).toHaveLength(count);
});
