import { expect, test } from 'vitest';
import { situation, withFacts } from '../test-support/situation.js';
import { leaderAmong } from './gather.js';
import type { MemberReport } from './observation.js';

const whole = situation('whole');

const stateOf = ({ answer }: MemberReport): string | undefined =>
  answer.kind === 'answered' ? answer.self.raft?.state : undefined;

const ledAt = whole.members.findIndex((report) => stateOf(report) === 'leader');

/** Returns the members' reports, changed so that a second member claims to be the leader, in a Raft term that is higher by `terms`. */
function withAnother(terms: number): readonly MemberReport[] {
  const other = (ledAt + 1) % whole.members.length;
  const { members } = withFacts(whole, other, (facts) => {
    const { raft } = facts.self;
    if (raft === null) throw new Error('a server was expected');
    return {
      ...facts,
      self: { ...facts.self, raft: { ...raft, state: 'leader', term: raft.term + terms } },
    };
  });
  return members;
}

test('the leader is the member that claims leadership, or null if none does', () => {
  expect(leaderAmong(whole.members)).toBe(whole.members[ledAt]);
  expect(leaderAmong(whole.members.filter((_, at) => at !== ledAt))).toBeNull();
  expect(leaderAmong([])).toBeNull();
});

test('of two that claim leadership, the one in the later term wins, in either order', () => {
  const later = withAnother(1);
  expect(leaderAmong(later)).toBe(later[(ledAt + 1) % later.length]);
  expect(leaderAmong(later.toReversed())).toBe(later[(ledAt + 1) % later.length]);
  const earlier = withAnother(-1);
  expect(leaderAmong(earlier)).toBe(earlier[ledAt]);
  expect(leaderAmong(earlier.toReversed())).toBe(earlier[ledAt]);
});
