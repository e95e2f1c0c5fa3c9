// @module-tag programs
import { expect, test } from 'vitest';
import { Member } from './testing/member.js';

/** A primary with or without checksums, which records the options of initdb and pg_upgrade in the data folder. */
const primary = (checksums: string): string => `case "$0 $*" in
*pg_is_in_recovery*) echo f ;;
*data_checksums*) echo ${checksums} ;;
*/initdb* | */pg_upgrade*) echo "$0 $*" >>"$data/calls" ;;
esac`;

test.each([
  ['16', 'off', []],
  ['17', 'on', ['--data-checksums', '--sync-method']],
  ['18', 'off', ['--no-data-checksums', '--sync-method']],
  ['18', 'on', ['--data-checksums', '--sync-method']],
])('a conversion to %s with checksums %s uses the options %j', (major, checksums, options) => {
  using member = new Member({ major: '15' }, {}, primary(checksums));
  member.installVersions('15', major);
  expect(member.run('convert-data', 'check', major)).toEqual({ status: 0, said: '' });
  expect(member.read('calls')).toContain('pg_upgrade');
  expect(member.read('calls')?.match(/--\S*checksums|--sync-method/g) ?? []).toEqual(options);
});

test('a conversion is refused in failsafe mode', () => {
  using member = new Member(
    { major: '17' },
    { '/service/orders-17/config': '{"failsafe_mode":true}' },
    primary('on'),
  );
  member.installVersions('17', '18');
  const { status, said } = member.run('convert-data', 'check', '18');
  expect([status, said]).toEqual([1, expect.stringContaining('failsafe_mode')]);
});

test.each([
  { feed: { type: 'logical', database: 'shop', plugin: 'pgoutput' } },
  { feed: { database: 'shop', plugin: 'pgoutput' }, copy: null },
])('a conversion is refused while Patroni declares the logical slot of %j', (slots) => {
  const etcd = { '/service/orders-17/config': JSON.stringify({ slots }) };
  using member = new Member({ major: '17' }, etcd, primary('on'));
  member.installVersions('17', '18');
  const { status, said } = member.run('convert-data', 'check', '18');
  expect([status, said]).toEqual([1, expect.stringMatching(/slots feed would .* edit-config .*, drop them/)]);
});

test('declared physical slots do not prevent a conversion', () => {
  const slots = { copy: { type: 'physical' }, other: null };
  const etcd = { '/service/orders-17/config': JSON.stringify({ slots }) };
  using member = new Member({ major: '17' }, etcd, primary('on'));
  member.installVersions('17', '18');
  expect(member.run('convert-data', 'check', '18')).toEqual({ status: 0, said: '' });
});

test('a second major upgrade removes what the first has left, and keeps the data in use', () => {
  const files = { converted: 'old', '15/global/pg_control': 'old', '17/global/pg_control': 'in use' };
  using member = new Member({ major: '17', before: '15', ...files });
  member.installVersions('17', '18');
  expect(member.run('convert-data', 'check', '17').status).toBe(0);
  expect(member.read('15/global/pg_control')).toBe('old');
  expect(member.run('convert-data', 'check', '18').status).toBe(0);
  expect(Object.keys(files).map((path) => member.read(path))).toEqual([null, null, 'in use']);
});

test.each([
  [2_000, 1_900, 500],
  [100_000, 90_000, 10_000],
  [100_000, 2_000, 1_024],
  [1_000_000, 900_000, 16_384],
])('a volume of %i MB with %i MB free has a max_wal_size of %i MB', (size, free, expected) => {
  using member = new Member({ major: '17' });
  member.replaceProgram('df', `echo; echo volume ${size} 0 ${free}`);
  expect(member.run('postgres-configure').status).toBe(0);
  expect(member.read('../../run/patroni.json')).toContain(`"max_wal_size": "${expected}MB"`);
});
