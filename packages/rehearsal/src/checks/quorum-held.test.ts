import type { Operation } from '@moult/history-checker/internal';
import type { ObservedQuorum, Stretch } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { beforeAll, expect, test } from 'vitest';
import type { Evidence } from './evidence.js';
import { simulateEvidence } from '../test-support/material.js';
import { voterCounts } from '../traffic/quorum-summary.js';
import { quorumCheck } from './quorum-held.js';
import { downTimes, rulesFor } from './speed.js';

let seen: Evidence;
/** The time span in which the run had one node down. */
let down: Stretch & { readonly node: string };

beforeAll(async () => {
  seen = await simulateEvidence();
  const [first] = downTimes(seen.run.entries);
  if (first === undefined) throw new Error('a node was taken down');
  down = first;
});

/** Runs the check with one node being replaced and another unreachable. */
function judged(
  silent: Stretch,
  {
    waitedMs = 0,
    entries = seen.run.entries,
    votes = false,
  }: { waitedMs?: number; entries?: readonly Entry[]; votes?: boolean } = {},
): ReturnType<typeof quorumCheck> {
  const { record } = seen.watched;
  const other = ['kv-1', 'kv-2', 'kv-3'].find((node) => node !== down.node) ?? '';
  const window = { from: record.schedule.from, to: record.schedule.to };
  const voters = voterCounts(votes ? [down] : [down, silent], 3, window);
  const sampled = (node: string, out: Stretch): ObservedQuorum['nodes'][number] => {
    return { node, out: [out], outMs: out.to - out.from, termIncrements: 0, leaderChanges: 0 };
  };
  const quorum: ObservedQuorum = {
    ...window,
    everyMs: 100,
    members: 3,
    samples: 1,
    fewestVoters: voters.reduce((least, one) => (one.voters < least.voters ? one : least)),
    leaderChanges: 0,
    termIncrements: 0,
    reigns: [],
    voters,
    nodes: [sampled(down.node, down), sampled(other, silent)],
  };
  const isLost = ({ end = 0 }: Operation): boolean => end > silent.from && end < silent.to;
  const operations = record.operations.map((one): Operation =>
    one.kind === 'write' && isLost(one) ? { ...one, outcome: 'unknown' } : one,
  );
  const waits = [{ who: other, from: silent.from, to: silent.to, ms: waitedMs }];
  return quorumCheck(
    { quorum, plan: seen.run.plan, runs: [entries], record: { ...record, operations } },
    rulesFor(waits, 'without-waiting'),
  );
}

const after = (ms: number): Stretch => ({ from: down.from + 200, to: down.from + 200 + ms });

test('a voter that got no CPU for a second during another’s replacement is not a quorum loss caused by the upgrade', () => {
  expect(judged(after(1_500), { waitedMs: 600 })).toMatchObject({
    held: 'undecided',
    evidence: expect.stringMatching(
      /too busy .* the voters: 1 of 3 voters answered, 2 needed, .* 1\.50 s; .* 0\.60 s of it/,
    ) as string,
  });
});

test('the same outage on an idle host fails the check', () => {
  expect(judged(after(1_500))).toMatchObject({ held: 'no' });
  expect(judged(after(1_500), { waitedMs: 400 })).toMatchObject({ held: 'no' });
});

test('an outage within the sampling timeout is not a quorum loss', () => {
  expect(judged(after(900))).toMatchObject({ held: 'yes' });
});

test('a standby that votes without a leader keeps the quorum, but no other node may be taken down', () => {
  expect(judged(after(1_500), { votes: true })).toMatchObject({ held: 'yes' });
  const before = { from: down.from - seen.run.plan.settings.freshMs - 100, to: down.from + 500 };
  expect(judged(before, { votes: true })).toMatchObject({ held: 'no' });
});

test('taking a node down while another is out is a quorum loss caused by the upgrade, however busy the host was', () => {
  const freshMs = seen.run.plan.settings.freshMs;
  const before = { from: down.from - freshMs - 100, to: down.from + 500 };
  expect(judged(before, { waitedMs: 60_000 })).toMatchObject({
    held: 'no',
    evidence: expect.stringContaining('caused by the upgrade') as string,
  });
  // The check tolerates an outage that began only 100 ms before the node was taken down, because the engine cannot react that fast.
  expect(judged({ ...before, from: down.from - 100 }, { waitedMs: 600 }).held).not.toBe('no');
});
