import { expect, test } from 'vitest';
import { postgres } from './index.js';

// Safety rule: an intact database must remain a source for a recovery.
test.each([
  ['etcd', [true]],
  ['postgres', [undefined]],
])("only damage in Patroni's etcd spares the database: %s", (name, expected) => {
  const { signatures = [] } = postgres.provisioning?.diagnostics?.find(({ unit }) => unit === name) ?? {};
  const damage = signatures.filter(({ kind }) => kind === 'damaged-data' || kind === 'stale-data');
  expect([...new Set(damage.map(({ sparesData }) => sparesData))]).toEqual(expected);
});

const refusal =
  '2027-01-08 10:00:00.000 UTC [9] FATAL:  could not receive data from WAL stream: ERROR:  requested WAL segment 000000010000000000000003 has already been removed';

test.each([
  ['without an archive', [refusal], 'stale-data'],
  [
    'if the archive lacks it',
    ['archive: cannot fetch 03', 'archive: the archive lacks 03', refusal],
    'stale-data',
  ],
  ['if the archive cannot be read', ['archive: cannot fetch 03', refusal], 'blocked'],
])('the first signature for WAL that the primary has removed, %s', (_, lines, kind) => {
  const { signatures = [] } =
    postgres.provisioning?.diagnostics?.find(({ unit }) => unit === 'postgres') ?? {};
  expect(signatures.find(({ pattern }) => lines.some((line) => pattern.test(line)))?.kind).toBe(kind);
});
