import { expect, test } from 'vitest';
import { redactLog } from './diagnostics.js';

test.each([
  'cannot reach mongodb://admin:hunter2@10.0.0.1/',
  'invalid conninfo: host=a password=hunter2 port=1',
  "ALTER ROLE a PASSWORD 'it''s hunter2' failed",
  '{"pwd":"a hunter2"}',
  String.raw`"error":"bad {\"SecretID\": \"a hunter2\"}"`,
  'ERROR: duplicate key DETAIL: Key (name)=(hunter2) already exists',
  'E11000 dup key: { name: "hunter2" }',
])('credentials and rows are removed from: %s', (line) => {
  expect(redactLog(line)).toContain('(redacted)');
  expect(redactLog(line)).not.toContain('hunter2');
});

test('an error about a password stays readable', () => {
  const line = 'password authentication failed for user "replicator"';
  expect(redactLog(line)).toBe(line);
});

test('a quote is one short line, and a secret is removed before it is cut', () => {
  expect(redactLog('a\r\n\u001Bb')).toBe('a b');
  expect(redactLog('abc hunter2', ['hunter2'], 8)).toBe('abc (red…');
});
