import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { clusterProblems } from './adoption.js';

const nodes = ['a', 'b', 'c'];

function seen(ofB: Partial<MemberAnswer>, cluster: Partial<ObservedService>): ObservedService {
  const answer = {
    kind: 'answered',
    healthy: true,
    version: '5.0.9',
    voters: nodes,
    sees: nodes,
    sentinel: 'missing',
  } as const;
  return {
    members: nodes.map((node) => ({ node, at: 0, answer: node === 'b' ? { ...answer, ...ofB } : answer })),
    guard: { kind: 'not-needed' },
    unsafe: [],
    groups: [{ name: 'keyspace shop', members: nodes, needs: 2 }],
    ...cluster,
  };
}

test('a healthy ring has no problem', () => {
  expect(clusterProblems(seen({}, {}))).toEqual([]);
});

test.each<[string, Partial<MemberAnswer>, Partial<ObservedService>]>([
  ['normal service', { healthy: false }, {}],
  ['b does not report c', { sees: ['a', 'b'] }, {}],
  ['member d', { voters: [...nodes, 'd'] }, {}],
  ['a repair', {}, { waitsFor: ['a repair'] }],
  ['keyspace carts', {}, { groups: [{ name: 'keyspace carts', members: ['a', 'b'], needs: 2 }] }],
])('adoption is refused with "%s"', (text, ofB, cluster) => {
  expect(clusterProblems(seen(ofB, cluster))).toEqual([expect.stringContaining(text)]);
});
