import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { formatHeadline, leadershipLine, leadershipOf } from './leadership.js';

const member = (node: string, term: number, leader: string | null): ObservedMember => ({
  node,
  at: 0,
  answer: {
    kind: 'answered',
    healthy: true,
    version: '1',
    term,
    leader,
    voters: ['a', 'b', 'c'],
    appliedIndex: 1,
    sentinel: 'readable',
    digest: '',
  },
});
const silent: ObservedMember = { node: 'c', at: 0, answer: { kind: 'silent', because: 'gone' } };
const seen = (...members: ObservedMember[]): ObservedService => ({
  members,
  guard: { kind: 'not-needed' },
  unsafe: [],
});

test('the newest term determines the leader, and unreachable members do not count', () => {
  const now = leadershipOf(seen(member('a', 4, 'b'), member('b', 5, 'a'), silent));
  expect(now).toEqual({ leader: 'a', term: 5, voters: 2, members: 3 });
});

test('a change is printed once, with the increase of the term', () => {
  const before = leadershipOf(seen(member('a', 4, 'b'), member('b', 4, 'b')));
  const after = leadershipOf(seen(member('a', 6, 'a'), member('b', 6, 'a')));
  expect(leadershipLine(before, after)).toBe('2 of 2 are healthy voters, leader a, term 6 (+2)');
  expect(leadershipLine(after, after)).toBeNull();
});

const unhealthy = (node: string, leader: string | null): ObservedMember => {
  const { answer } = member(node, 4, leader);
  return { node, at: 0, answer: answer.kind === 'answered' ? { ...answer, healthy: false } : answer };
};

test('an election is shown once, also while the followers still name the stopped leader', () => {
  const before = leadershipOf(seen(member('a', 4, 'c'), member('b', 4, 'c'), member('c', 4, 'c')));
  const stale = leadershipOf(seen(unhealthy('a', 'c'), unhealthy('b', 'c'), silent));
  const leaderless = leadershipOf(seen(unhealthy('a', null), unhealthy('b', null), silent));
  expect(leadershipLine(before, stale)).toBe('electing a leader, term 4');
  expect(leadershipLine(stale, leaderless)).toBeNull();
});

test('a minority cannot elect a leader, so a lost quorum is not shown as an election', () => {
  const alone = leadershipOf(seen(unhealthy('a', null), { ...silent, node: 'b' }, silent));
  expect(leadershipLine(null, alone)).toBe('0 of 3 are healthy voters, no leader, term 4');
});

test('members that do not answer are not called unhealthy, and their return is no new term', () => {
  const [healthy, unknown] = [leadershipOf(seen(member('c', 4, 'c'))), leadershipOf(seen(silent))];
  expect(leadershipLine(healthy, unknown)).toBe('no member answers');
  expect(leadershipLine(unknown, healthy)).toMatch(/term 4$/);
});

test('the headline names the leader of members that report no term', () => {
  const voters = ['kv-1', 'kv-2', 'kv-3'];
  const answer = {
    kind: 'answered',
    healthy: true,
    version: '1.0.0',
    leader: 'kv-1',
    voters,
    sentinel: 'unread',
  } as const;
  const members = voters.map((node) => ({ node, at: 0, answer }));
  expect(formatHeadline({ members, guard: { kind: 'not-needed' }, unsafe: [] })).toBe(
    '3 of 3 are healthy voters, leader kv-1',
  );
});
