import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { FakeClock } from '../traffic/fake-clock.js';
import { FakeStore } from '../traffic/fake-store.js';
import { FollowedMembers } from './followed-members.js';

function observe(
  answering: readonly string[],
  silent: readonly string[],
  voters: readonly string[],
): ObservedService {
  const answer = {
    kind: 'answered',
    healthy: true,
    version: '1',
    sentinel: 'unread',
    leader: 'b',
    voters,
  } as const;
  const members = [
    ...answering.map((node) => ({ node, at: 0, answer })),
    ...silent.map((node) => ({ node, at: 0, answer: { kind: 'silent', because: 'down' } as const })),
  ];
  return { members, guard: { kind: 'not-needed' }, unsafe: [] };
}

test('the clients follow a member that is replaced under another name', () => {
  const store = new FakeStore(new FakeClock());
  const connection = { nodes: ['a', 'b', 'c'] } as unknown as ClusterConnection;
  const members = new FollowedMembers(
    { hasCompareAndSet: true, target: (node) => store.member(node) },
    connection,
  );
  const follow = (seen: ObservedService): readonly string[] => {
    members.follow(seen);
    return [members.listVoters(), members.listServing()].map((list) =>
      list.map(({ member }) => member).join(''),
    );
  };
  expect(follow(observe(['a', 'b', 'c', 'd'], [], ['a', 'b', 'c']))).toEqual(['abc', 'abc']);
  expect(follow(observe(['b', 'c', 'd'], ['a'], ['a', 'b', 'c', 'd']))).toEqual(['bcda', 'bcd']);
  expect(follow(observe(['b', 'c', 'd'], ['a'], ['b', 'c', 'd']))).toEqual(['bcd', 'bcd']);
  expect(follow(observe([], ['a', 'b', 'c', 'd'], []))).toEqual(['bcd', 'bcd']);
});
