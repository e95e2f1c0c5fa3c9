import { expect, test } from 'vitest';
import { cassandraRules as rules } from './rules.js';

test.each([
  ['5.0.8', '5.0.9', { kind: 'allowed' }],
  [
    '4.1.10',
    '5.0.9+cassandra-4',
    { kind: 'allowed', caution: expect.stringContaining('rollback') as string },
  ],
  [
    '5.0.9+cassandra-4',
    '5.0.9+upgrading',
    { kind: 'allowed', caution: expect.stringContaining('UPGRADING') as string },
  ],
  ['5.0.9+upgrading', '5.0.9', { kind: 'allowed' }],
  ['4.1.10', '5.0.9', { kind: 'refused', next: '5.0.9+cassandra-4' }],
  ['5.0.8+cassandra-4', '5.0.9', { kind: 'refused', next: '5.0.9+upgrading' }],
  ['4.1.7', '5.0.9+cassandra-4', { kind: 'refused' }],
  ['4.0.17', '4.1.10', { kind: 'refused' }],
  ['5.0.9+cassandra-4', '4.1.10', { kind: 'refused' }],
])('the upgrade from %s to %s', (from, to, ruling) => {
  expect(rules.versionPath(from, to, [])).toMatchObject(ruling);
});

test.each([
  ['5.0.9', '5.0.8', 'upgraded', 'allowed'],
  ['5.0.9+cassandra-4', '4.1.10', 'mixed', 'allowed'],
  ['5.0.9+cassandra-4', '4.1.10', 'upgraded', 'refused'],
  ['5.0.9+upgrading', '5.0.9+cassandra-4', 'mixed', 'refused'],
  ['5.0.9', '5.0.9+upgrading', 'upgraded', 'allowed'],
] as const)('the rollback from %s to %s, %s, is %s', (from, to, spread, kind) => {
  expect(rules.wayBack({ from, to, spread }).kind).toBe(kind);
});
