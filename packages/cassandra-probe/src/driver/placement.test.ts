import { expect, test } from 'vitest';
import type { Replication } from '../client/ring.js';
import { listUnreplicatedKeyspaces, ownerOf, replicaGroups, replicasByRange } from './placement.js';

/** Builds a ring with one token per node. The letter in a node's name is its rack, and upper case puts it in the second data centre. */
function ringOf(names: string) {
  return names.split(' ').map((node, at) => ({
    token: BigInt(at * 10),
    node,
    rack: node[0] ?? '',
    datacenter: /^[A-Z]/.test(node) ? 'dc2' : 'dc1',
  }));
}

const simple = (factor: number): Replication => ({
  class: 'x.SimpleStrategy',
  replication_factor: String(factor),
});
const byRack = (factors: Replication): Replication => ({ class: 'x.NetworkTopologyStrategy', ...factors });

test.each([
  ['SimpleStrategy ignores racks', 'a1 a2 b1 c1', 0, simple(3), ['a1 a2 b1']],
  ['the ring wraps around', 'a1 a2 b1 c1', 3, simple(2), ['c1 a1']],
  ['a node with several tokens counts once', 'a1 a1 b1', 0, simple(2), ['a1 b1']],
  [
    'NetworkTopologyStrategy skips a rack that it has used',
    'a1 a2 b1 c1',
    0,
    byRack({ dc1: '3' }),
    ['a1 b1 c1'],
  ],
  [
    'with too few racks, it repeats the first one that it meets',
    'a1 a2 a3 b1',
    0,
    byRack({ dc1: '3' }),
    ['a1 a2 b1'],
  ],
  [
    'each data centre has its own replicas',
    'a1 A1 b1 B1',
    0,
    byRack({ dc1: '2', dc2: '1' }),
    ['a1 b1', 'A1'],
  ],
  ['a local keyspace has none', 'a1 b1', 0, { class: 'x.LocalStrategy' }, []],
] as const)('%s', (...[, names, at, replication, expected]) => {
  expect(replicasByRange(ringOf(names), replication)[at]?.map((nodes) => nodes.join(' '))).toEqual(expected);
});

test('groups include system_auth, need a quorum of the factor, and omit the keyspaces that applications do not use', () => {
  const keyspaces = new Map([
    ['system_auth', simple(1)],
    ['system_traces', simple(2)],
    ['moult', simple(1)],
    ['orders', byRack({ dc1: '5' })],
  ]);
  expect(replicaGroups({ entries: ringOf('a1 b1 c1'), keyspaces })).toEqual([
    ...['a1', 'b1', 'c1'].map((node) => ({ name: 'keyspace system_auth', members: [node], needs: 1 })),
    { name: 'keyspace orders', members: ['a1', 'b1', 'c1'], needs: 3 },
  ]);
});

test('system_auth does not count if clients need no login', () => {
  const ring = { entries: ringOf('a1 b1 c1'), keyspaces: new Map([['system_auth', simple(1)]]) };
  expect(replicaGroups(ring, { needsLogin: false })).toEqual([]);
});

test('a keyspace is unreplicated on a node only if no data centre has another replica', () => {
  const keyspaces = new Map([
    ['Solo', simple(1)],
    ['local_only', byRack({ dc1: '1' })],
    ['remote_only', byRack({ dc2: '1' })],
    ['both', byRack({ dc1: '1', dc2: '1' })],
    ['pair', simple(2)],
    ['moult', simple(1)],
    ['system', { class: 'x.LocalStrategy' }],
  ]);
  expect(listUnreplicatedKeyspaces({ entries: ringOf('a1 A1 b1'), keyspaces }, 'a1')).toEqual([
    'Solo',
    'local_only',
  ]);
});

test('a range includes its last token, and the first one wraps around', () => {
  expect([10n, 11n, 21n].map((token) => ownerOf(ringOf('a1 b1 c1'), token))).toEqual(['b1', 'c1', 'a1']);
});
