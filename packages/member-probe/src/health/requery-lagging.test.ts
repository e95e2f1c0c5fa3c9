import { expect, test } from 'vitest';
import { consensusAmong, progressReasons } from './consensus.js';
import { type LogPosition, requeryLagging } from './requery-lagging.js';

type Member = { name: string } & Partial<LogPosition>;

/** Returns the final positions and the further queries. `later` has each member's next positions. */
async function requery(members: readonly Member[], later: Record<string, number[]> = {}, maxLag?: number) {
  const queries: string[] = [];
  const result = await requeryLagging(
    members,
    ({ index, leaderTerm = null, ...rest }) => (index === undefined ? null : { ...rest, index, leaderTerm }),
    (member) => {
      queries.push(member.name);
      return Promise.resolve({ ...member, index: later[member.name]?.shift() ?? member.index ?? 0 });
    },
    { maxLag },
  );
  return { positions: result.map(({ index }) => index), queries };
}

const leader = { name: 'a', index: 1_000, leaderTerm: 2 };

test('a member that seems to lag is queried again, and the leader never', async () => {
  const members = [leader, { name: 'b', index: 500 }, { name: 'c', index: 5_000 }];
  expect(await requery(members, { b: [9_000] })).toEqual({
    positions: [1_000, 9_000, 5_000],
    queries: ['b'],
  });
});

test('a member that stays behind is queried twice more, and keeps its position', async () => {
  expect(await requery([leader, { name: 'b', index: 500 }])).toEqual({
    positions: [1_000, 500],
    queries: ['b', 'b'],
  });
});

test('a small lag, an unreachable member and a cluster without a leader cost no query', async () => {
  expect((await requery([leader, { name: 'b', index: 875 }, { name: 'c' }])).queries).toEqual([]);
  expect(
    (
      await requery([
        { name: 'a', index: 1_000 },
        { name: 'b', index: 0 },
      ])
    ).queries,
  ).toEqual([]);
});

test('a lower maxLag makes a smaller lag worth a query', async () => {
  expect((await requery([leader, { name: 'b', index: 940 }], { b: [1_000] }, 50)).queries).toEqual(['b']);
});

test('the leader of the highest term is the standard', async () => {
  const deposed = { name: 'c', index: 100, leaderTerm: 1 };
  const { queries } = await requery([deposed, leader, { name: 'b', index: 100 }], { b: [1_000], c: [1_000] });
  expect(queries).toEqual(['c', 'b']);
});

/** The members with a lag of more than 250 entries. All name `a` as their leader. */
function listLagging(members: Record<string, readonly [term: number, index: number]>): string[] {
  const views = Object.entries(members).map(([name, [term, index]]) => ({
    name,
    leader: 'a',
    voters: [],
    term,
    index,
  }));
  const consensus = consensusAmong(views);
  return views.flatMap(({ name, term, index }) =>
    progressReasons({ term, appliedIndex: index }, consensus, 250).some(({ kind }) => kind === 'behind')
      ? name
      : [],
  );
}

test('members are compared with the leader, and not with one that was read later', () => {
  expect(listLagging({ a: [2, 1_000], b: [2, 9_000], c: [2, 1_000], d: [2, 700] })).toEqual(['d']);
});

test('a deposed or unreachable leader is no standard', () => {
  expect(listLagging({ a: [1, 1_000], b: [2, 9_000], c: [2, 1_000] })).toEqual(['a', 'c']);
  expect(listLagging({ b: [2, 9_000], c: [2, 1_000] })).toEqual(['c']);
});
