import { expect, test } from 'vitest';
import { formatPatronictl, formatPsql } from './printed-commands.js';
import { classifyReasons } from './reason.js';

test('words are quoted for a shell', () => {
  expect(formatPatronictl('adopted', 'edit-config', '-p', 'a=b, c')).toBe(
    "patronictl -c PATRONI_CONFIG edit-config -p 'a=b, c'",
  );
  expect(formatPsql('adopted', '-d', "it's $HOME", '-c', "SELECT f('x')")).toBe(
    String.raw`psql -U SUPERUSER -d 'it'\''s $HOME' -c "SELECT f('x')"`,
  );
});

test('only an adopted standby whose WAL was removed has reinit in its message, because it cannot be rebuilt', () => {
  const classify = (origin: 'adopted' | 'created') =>
    classifyReasons([{ kind: 'not-streaming', log: 'gone' }], { name: 'pg-2', scope: 'shop' }, origin)[0];
  expect(classify('adopted')?.message).toMatch(
    /; run "patronictl -c PATRONI_CONFIG reinit shop pg-2 --force"$/,
  );
  expect(classify('created')?.message).not.toContain('patronictl');
});
