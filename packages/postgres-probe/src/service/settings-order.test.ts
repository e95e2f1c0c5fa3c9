import { expect, test } from 'vitest';
import { clusterSettings } from './cluster-settings.js';
import { chooseRestart, findUnfitSettings, type Values, wantedSchema } from './settings-order.js';

const createMembers = (pendingRestart: string[]) =>
  ['primary', 'a', 'b'].map((node) => ({
    node,
    isPrimary: node === 'primary',
    values: Object.fromEntries(['max_connections', 'max_wal_senders'].map((name) => [name, '100'])),
    pendingRestart,
    hasLogicalSlots: node === 'primary',
    needed: { max_connections: node === 'primary' ? 60 : 1 },
  }));

test.each<[Values, string]>([
  [{ max_connections: '100' }, ''],
  [{ max_connections: '200' }, 'a b primary'],
  [{ max_connections: '80' }, 'primary a b'],
  [{ max_connections: '80', max_wal_senders: '200' }, 'a b primary a b'],
])('the order of restarts for %j', (wanted, expected) => {
  const [members, order] = [createMembers(Object.keys(wanted)), new Array<string>()];
  for (let next; (next = chooseRestart(members, wanted)) !== null && order.length < 9; order.push(next.node))
    // Patroni starts a standby with at least the primary's limits.
    for (const [name, value] of Object.entries(wanted))
      Object.assign(next.values, {
        [name]: next.isPrimary ? value : String(Math.max(Number(value), Number(members[0]?.values[name]))),
      });
  expect(order.join(' ')).toBe(expected);
});

test('no member restarts before its Patroni has the new value', () => {
  expect(() => chooseRestart(createMembers([]), { max_connections: '200' })).toThrow('has not applied');
});

test('a limit below its use is refused', () => {
  expect(findUnfitSettings(createMembers([]), { max_connections: '60', wal_level: 'logical' })).toEqual([]);
  expect(findUnfitSettings(createMembers([]), { max_connections: '59', wal_level: 'replica' })).toHaveLength(
    2,
  );
});

test('values are read in the usual notations, and those that Patroni would ignore are refused', () => {
  const given = {
    wal_keep_size: '2 GB',
    wal_level: 'Logical',
    track_commit_timestamp: true,
    max_connections: 25,
  };
  expect(Object.values(wantedSchema.parse(given))).toEqual(['2048', 'logical', 'on', '25']);
  const wrong = {
    max_connections: 24,
    max_wal_senders: 65_536,
    wal_level: 'minimal',
    work_mem: '4MB',
    constructor: 1,
    wal_keep_size: 8,
  };
  expect(clusterSettings.validate(wrong).map(({ key }) => key)).toEqual(Object.keys(wrong));
});
