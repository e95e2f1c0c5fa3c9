import { expect, test } from 'vitest';
import { postgresRules } from './rules.js';

test.each([
  ['15.18', '15.20', 'allowed'],
  ['15.20', '15.18', 'allowed'],
  ['17.12', '17.12', 'allowed'],
  ['18beta1', '18.0', 'allowed'],
  ['15.20', '17.12', 'refused'],
  ['17.12', '15.20', 'refused'],
  ['15.20', 'newest', 'refused'],
])('from %s to %s is %s, as an upgrade and as a rollback', (from, to, kind) => {
  expect(postgresRules.versionPath(from, to, [])).toMatchObject({ kind });
  expect(postgresRules.wayBack({ from, to, spread: 'upgraded' })).toMatchObject({ kind });
});

test('only a later major version converts the data', () => {
  expect(postgresRules.versionPath('15.20', '17.12', [])).toHaveProperty('converts');
  expect(postgresRules.versionPath('17.12', '15.20', [])).not.toHaveProperty('converts');
});

// Safety rule: a rollback needs the old data files.
test('a conversion can be rolled back while the old files are kept', () => {
  const way = { from: '17.12', to: '15.20', spread: 'upgraded' } as const;
  expect(postgresRules.wayBack({ ...way, facts: { kept: '15' } })).toHaveProperty('converts');
  expect(postgresRules.wayBack({ ...way, facts: { kept: '16' } })).not.toHaveProperty('converts');
  expect(postgresRules.wayBack(way)).not.toHaveProperty('converts');
});

test.each(['18.6', '16.4'])(
  'an image with %s instead of the running 17 is refused with the key to set',
  (to) => {
    expect(postgresRules.versionPath('17.10', to, [])).toHaveProperty(
      'because',
      expect.stringContaining('service.upgradeFrom: 17'),
    );
  },
);

test.each([
  ['17.12', '18.6', false],
  ['15.20', '17.11', false],
  ['17.11', '18.6', true],
  ['17.12', '18.7', true],
])('whether %s can be converted to %s is %s', (from, to, converts) => {
  expect('converts' in postgresRules.versionPath(from, to, [])).toBe(converts);
});
