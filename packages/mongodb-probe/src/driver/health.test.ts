import { expect, test } from 'vitest';
import { clusterFindings, consensusOf, type MemberFacts, oplogWindowMs, problemsOf } from './health.js';
import { mongodbObserver } from './observer.js';

const names = ['a', 'b', 'c'];
const oplog = { spanMs: 60_000, bytes: 1_000, maxBytes: 1_000, minRetentionMs: 0 };

function member(name: string, change: Partial<MemberFacts> = {}): MemberFacts {
  return {
    kind: 'answered',
    name,
    id: name,
    replicaSetId: 'set',
    version: '8.0.23',
    compatibility: ['7.0'],
    members: names.map((one) => ({
      name: one,
      host: '10.0.0.1',
      votes: 1,
      priority: 1,
      isArbiter: false,
      delaySeconds: 0,
    })),
    state: name === 'a' ? 'PRIMARY' : 'SECONDARY',
    term: 2,
    primary: 'a',
    reachable: names,
    appliedIndex: 1_000,
    committed: undefined,
    electionTimeoutMs: 5_000,
    oplog,
    isTooStale: false,
    isLocked: false,
    indexBuilds: [],
    clusterRole: undefined,
    ...change,
  };
}

test.each<[Partial<MemberFacts>, string[]]>([
  // A lag of 10 s is healthy, because an idle primary writes only every 10 s.
  [{ appliedIndex: 800 }, []],
  [{ appliedIndex: 700 }, ['it is 15 s behind']],
  [{ state: 'STARTUP2' }, ['its state is STARTUP2']],
  [{ isTooStale: true }, ['it is too stale to catch up, and needs an initial sync']],
  [{ isLocked: true }, ['it is locked by fsyncLock, and applies no writes']],
  [{ primary: null }, ['it reports no primary']],
  [{ primary: 'c', state: 'PRIMARY' }, ['it reports a different primary than the other members']],
  [{ term: 1 }, ['it is in an old term']],
  [{ reachable: ['c'] }, ['it does not reach a majority of the voters']],
])('the problems of a member with %j', (change, problems) => {
  const changed = member('c', change);
  expect(
    problemsOf(changed, consensusOf([member('a'), member('b'), changed])).map(({ message }) => message),
  ).toEqual(problems);
});

test('a delayed member is behind only beyond its delay', () => {
  const members = member('c').members.map((one) => (one.name === 'c' ? { ...one, delaySeconds: 30 } : one));
  const findProblems = (name: string, appliedIndex: number) =>
    problemsOf(member(name, { members, appliedIndex }), consensusOf([member('a')]));
  expect(findProblems('c', 400)).toEqual([]);
  expect(findProblems('c', 100)).toMatchObject([{ kind: 'catching-up' }]);
  expect(findProblems('b', 400)).toMatchObject([{ kind: 'catching-up' }]);
});

test('the oplog window is projected until the oplog is full', () => {
  expect(oplogWindowMs(oplog)).toBe(60_000);
  expect(oplogWindowMs({ ...oplog, bytes: 1_200 })).toBe(60_000);
  expect(oplogWindowMs({ ...oplog, bytes: 10 })).toBe(6_000_000);
  expect(oplogWindowMs({ ...oplog, minRetentionMs: 90_000 })).toBe(90_000);
});

test('the shortest oplog counts, and every member’s compatibility version', () => {
  const short = member('b', { oplog: { ...oplog, spanMs: 5_000 }, compatibility: ['8.0'] });
  expect(clusterFindings([short, member('a')])).toMatchObject({
    catchUp: { node: 'b', windowMs: 5_000 },
    facts: { featureCompatibilityVersion: '7.0 to 8.0' },
  });
});

test('an index build does not block the repair of a member that it is waiting for', () => {
  const unsafe = (third: Partial<MemberFacts>) =>
    clusterFindings([member('a', { indexBuilds: ['shop.items'] }), member('b'), member('c', third)]).unsafe;
  expect(unsafe({})).toMatchObject([{ setting: 'index build' }]);
  expect(unsafe({ isTooStale: true })).toEqual([]);
});

test('members that are configured by host name are a caution', () => {
  const members = member('a').members.map((one) => ({ ...one, host: one.name === 'b' ? 'mongo2' : '[::1]' }));
  expect(clusterFindings([member('a', { members })]).cautions).toEqual([expect.stringContaining('(mongo2)')]);
});

test('a primary does not lag behind a secondary that was read later, and is the standard for further queries', () => {
  const [primary, later] = [member('a'), member('b', { appliedIndex: 2_000 })];
  expect(problemsOf(primary, consensusOf([primary, later, member('c')]))).toEqual([]);
  const observer = mongodbObserver({ prefix: '' } as never);
  expect([primary, later].map((one) => observer.positionOf?.(one))).toEqual([
    { index: 1_000, leaderTerm: 2 },
    { index: 2_000, leaderTerm: null },
  ]);
});
