import { expect, test } from 'vitest';
import { chooseRestart } from './restart-order.js';
import type { Values } from './wanted-settings.js';

const createMembers = (pendingRestart: string[]) =>
  ['primary', 'a', 'b'].map((node) => ({
    node,
    isPrimary: node === 'primary',
    values: Object.fromEntries(['max_connections', 'max_wal_senders'].map((name) => [name, '100'])),
    pendingRestart,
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
