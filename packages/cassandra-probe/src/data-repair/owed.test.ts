import { expect, test } from 'vitest';
import { type Ledger, parseLedger } from './ledger.js';
import { describeSchedule, findObstacle, listAdvancing, listCauses, listDataRepairs } from './owed.js';

const hour = 3_600_000;
const empty = parseLedger('');
const span = (from: number, to: number) => ({ from: from * hour, to: to * hour });
const ledgers = (...all: readonly Partial<Ledger>[]) =>
  new Map(all.map((one, at) => ['abc'.charAt(at), { ...empty, ...one }]));

test('a ledger is read from the names and times of its files', () => {
  const output =
    'repairing 1\nschedule 1\nowed-absence 5.5\nleft 1.0\nreturned 4.9\n! nodetool has failed: error: x';
  expect(parseLedger(output)).toEqual({
    ...empty,
    owed: ['absence'],
    absence: { from: 1_000, to: 4_000 },
    failures: ['nodetool has failed: error: x'],
    isRepairing: true,
    passedAt: null,
  });
});

test.each([
  ['during its absence', span(2.5, 9), 0, ['peer-crash']],
  ['before its absence, and returned during it', span(1, 2.5), 0, ['peer-crash']],
  ['while it was starting', span(3.01, 4), 0, ['peer-crash']],
  ['before its absence', span(0, 1), 0, []],
  ['long after its return', span(4, 5), 0, []],
  ['during its absence, and it was repaired before the peer returned', span(2.5, 9), 8, ['peer-crash']],
  ['during its absence, and it has been repaired since', span(2.5, 9), 10, []],
])("a node's causes if a peer crashed %s", (_, crash, repaired, causes) => {
  expect(listCauses('a', ledgers({ absence: span(2, 3), repairedAt: repaired * hour }, { crash }))).toEqual(
    causes,
  );
});

test('a peer that was out with a drain has lost no hints', () => {
  expect(listCauses('a', ledgers({ absence: span(2, 3) }, { absence: span(2, 3) }))).toEqual([]);
});

test.each([
  [{ a: '5.0.8', b: '5.0.9' }, null],
  [{ a: '5.0.9' }, 'it starts once b is back'],
  [{ a: '4.1.10', b: '5.0.9' }, 'it starts once all nodes run the same major version'],
])('the obstacle to a data repair with the healthy members %j', (releases, obstacle) => {
  expect(findObstacle(['a', 'b'], new Map(Object.entries(releases)))).toBe(obstacle);
});

test('a data repair is deferred only while it has an obstacle', () => {
  const all = ledgers(
    { owed: ['undrained'] },
    { owed: ['undrained'], isRepairing: true },
    { owed: ['undrained'] },
  );
  expect(listDataRepairs(all, (node) => (node === 'c' ? 'nodetool fails' : null))).toMatchObject([
    { node: 'a', state: 'due', because: 'it stopped without a drain' },
    { node: 'b', state: 'running' },
    { node: 'c', state: 'deferred', because: 'it stopped without a drain; nodetool fails' },
  ]);
});

test('a data repair that keeps failing extends no deadline', () => {
  const all = ledgers(
    { owed: ['absence'], failures: ['1'] },
    { owed: ['absence'], failures: ['1', '2', '3'] },
    {},
  );
  expect(listAdvancing(all)).toEqual(['a']);
});

test('a pass is complete once every node has had its turn', () => {
  expect(describeSchedule(ledgers({}, {}))).toBeUndefined();
  expect(describeSchedule(ledgers({ passedAt: 5 }, { passedAt: null }))).toEqual({ lastPassAt: null });
  expect(describeSchedule(ledgers({ passedAt: 5 }, { passedAt: 3 }))).toEqual({ lastPassAt: 3 });
});

test('a crash is reported also if the timers are gone', () => {
  const read = (output: string) => listDataRepairs(ledgers(parseLedger(output)), () => null);
  expect(read('unattended 1\ninvocation-2 1\nrunning-2 5')).toEqual([]);
  expect(read('unattended 1\ninvocation-2 1\nrunning-1 5')).toMatchObject([
    { state: 'deferred', because: 'it stopped without a drain; the next run starts it' },
  ]);
});
