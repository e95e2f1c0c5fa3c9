import { expect, test } from 'vitest';
import { type MemberFacts, versionOf } from '../client/facts.js';
import { answerOf, clusterFindings, memberId } from './health.js';

const nodes = ['a', 'b', 'c'];

function facts(node: string, changes: Partial<MemberFacts> = {}): MemberFacts {
  return {
    node,
    hostId: `id-${node}`,
    cluster: 'shop',
    release: '5.0.9',
    version: '5.0.9',
    datacenter: 'dc1',
    rack: node,
    tokens: ['1', '2'],
    schema: 's1',
    statuses: new Map(nodes.map((name) => [name, 'NORMAL'])),
    hints: [],
    isSendingHints: false,
    generation: 1,
    isStreaming: false,
    isStreamingRepair: false,
    isRepairing: false,
    settings: new Map([['max_hint_window', '3h']]),
    ...changes,
  };
}

test('a member is healthy if it is NORMAL and sees a peer', () => {
  const joining = facts('a', {
    statuses: new Map([
      ['a', 'BOOT'],
      ['b', 'NORMAL'],
    ]),
  });
  expect(answerOf(facts('a'), new Set(['a', 'b']), [])).toMatchObject({
    healthy: true,
    sees: ['a', 'b'],
    voters: nodes,
  });
  expect(answerOf(facts('a'), new Set(['a']), []).healthy).toBe(false);
  expect(answerOf(joining, new Set(nodes), []).healthy).toBe(false);
});

test('a member waits for hints that a peer holds or is sending', () => {
  const all = [
    facts('a'),
    facts('b', { hints: [{ node: 'a', files: 1 }] }),
    facts('c', { isSendingHints: true }),
  ];
  expect(all.map((one) => answerOf(one, new Set(nodes), all).waitsFor?.length)).toEqual([2, 1, 0]);
});

test.each<[string, Partial<MemberFacts>, number]>([
  ['nothing', {}, 0],
  ['another schema', { schema: 's2' }, 1],
  ['another schema of another major version', { schema: 's2', release: '4.1.10' }, 0],
  ['streaming', { isStreaming: true }, 1],
  ['a repair', { isRepairing: true }, 1],
  ['a leaving node', { statuses: new Map([['c', 'LEAVING']]) }, 1],
  ['a drained node', { statuses: new Map([['c', 'shutdown']]) }, 0],
])('the reasons to wait for %s', (_, changes, count) => {
  expect(clusterFindings([facts('a'), facts('b', changes)]).waitsFor).toHaveLength(count);
});

test("a data repair of Moult's own is no reason to wait, unlike a team's", () => {
  const all = [facts('a', { isStreamingRepair: true }), facts('b', { isRepairing: true })];
  expect(clusterFindings(all, ['b']).waitsFor).toEqual([]);
  expect(clusterFindings(all, ['a']).waitsFor).toEqual(['a data repair runs on b']);
  expect(clusterFindings(all).waitsFor).toHaveLength(2);
});

test('the shortest hint window counts, and disabled hints are unsafe', () => {
  const settings = new Map([
    ['max_hint_window', '10m'],
    ['hinted_handoff_enabled', 'false'],
  ]);
  const found = clusterFindings([
    facts('a', { settings: new Map([['max_hint_window', '1d']]) }),
    facts('b', { settings }),
  ]);
  expect(found).toMatchObject({ catchUp: { node: 'b', windowMs: 600_000 }, unsafe: [{ node: 'b' }] });
});

test.each<Partial<MemberFacts>>([
  { hostId: 'other' },
  { tokens: ['1', '3'] },
  { rack: 'z' },
  { cluster: 'other' },
])('a member with %j is another member', (changes) => {
  expect(memberId(facts('a', changes))).not.toBe(memberId(facts('a')));
});

test.each([
  ['4.1.10', undefined, '4.1.10'],
  ['5.0.9', undefined, '5.0.9+cassandra-4'],
  ['5.0.9', 'UPGRADING', '5.0.9+upgrading'],
  ['5.0.9', 'NONE', '5.0.9'],
])('%s in the mode %s has the version %s', (release, mode, version) => {
  expect(versionOf(release, new Map(mode === undefined ? [] : [['storage_compatibility_mode', mode]]))).toBe(
    version,
  );
});

test.each([
  ['hinted_handoff_disabled_datacenters', '[]', '[dc1]'],
  ['max_hints_size_per_host', '0B', '10MiB'],
])('%s is safe as %s, and unsafe as %s', (setting, ...values) => {
  const unsafe = (value: string) =>
    clusterFindings([facts('a', { settings: new Map([[setting, value]]) })]).unsafe;
  expect(values.map(unsafe)).toMatchObject([[], [{ setting }]]);
});
