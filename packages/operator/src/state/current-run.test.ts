import type { CurrentRun, RunRecord } from '@moult/aws/internal';
import { type Entry, type Journal, nothingYet, replay } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { MemoryObjects } from '../testing/memory-objects.js';
import {
  observeCurrentRun,
  journalOf,
  onceBegun,
  runName,
  type ObservedRun,
  runUnderWay,
} from './current-run.js';

const record = (run: string): RunRecord => ({
  run,
  intent: 'upgrade',
  release: 'infra-v2',
  by: 'ada',
  since: '2026-01-01T00:00:00Z',
});

async function accepted(): Promise<Entry> {
  const plan = await new Scenario({ seed: 1, nodes: 3 }).mustPlan('upgrade', '2');
  return { seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'plan-accepted', plan } };
}

/** An in-memory journal, and the pointer to the current run, which is updated by compare-and-set. */
class Store {
  pointer: CurrentRun = { record: null, etag: null };
  readonly written: Entry[] = [];

  begin(next: RunRecord, after: CurrentRun): Promise<'begun' | 'taken'> {
    if (after.etag !== this.pointer.etag) return Promise.resolve('taken');
    this.pointer = { record: next, etag: next.run };
    return Promise.resolve('begun');
  }

  journal(): Journal {
    return {
      read: (from) => Promise.resolve(this.written.slice(from)),
      append: (entry) => {
        this.written.push(entry);
        return Promise.resolve('appended');
      },
    };
  }
}

test('of two runners that planned from the same state, one begins and the other writes no plan', async () => {
  const store = new Store();
  const seen = store.pointer;
  const entry = await accepted();
  const journalFor = (run: string): Journal =>
    onceBegun(store.journal(), () => store.begin(record(run), seen), describeStep('status'));
  expect(await journalFor('run-a').append(entry)).toBe('appended');
  await expect(journalFor('run-b').append(entry)).rejects.toThrow('Another run has begun');
  expect(store.pointer.record?.run).toBe('run-a');
  expect(store.written).toEqual([entry]);
});

test('a retried append reports its own failure, and not that another run began', async () => {
  const store = new Store();
  const seen = store.pointer;
  let fails = 2;
  const flaky: Journal = {
    ...store.journal(),
    append: (entry) =>
      (fails -= 1) < 0 ? store.journal().append(entry) : Promise.reject(new Error('S3 is away')),
  };
  const journal = onceBegun(flaky, () => store.begin(record('run-a'), seen), describeStep('status'));
  const entry = await accepted();
  await expect(journal.append(entry)).rejects.toThrow('S3 is away');
  await expect(journal.append(entry)).rejects.toThrow('S3 is away');
  expect(await journal.append(entry)).toBe('appended');
});

test('only the first entry of a journal moves the pointer', async () => {
  const store = new Store();
  const journal = onceBegun(store.journal(), () => Promise.resolve('taken'), describeStep('status'));
  const entry = { ...(await accepted()), seq: 1 };
  expect(await journal.append(entry)).toBe('appended');
});

test('a pointer whose journal is empty never began, and a run that is not finished is under way', async () => {
  const pointer: CurrentRun = { record: record('run-a'), etag: 'x' };
  const of = (entries: readonly Entry[]): ObservedRun => ({
    pointer,
    entries,
    progress: replay(nothingYet, entries),
  });
  expect(runUnderWay(of([]))).toBeNull();
  expect(runUnderWay(of([await accepted()]))).toEqual(pointer.record);
});

test('every read sees the newest entries, and fetches no entry twice', async () => {
  const store = new MemoryObjects();
  const place = { bucket: 'moult-state', prefix: 'moult/prod/kv/' };
  const records = { s3: store.client(), place, entries: new Map<string, readonly Entry[]>() };
  store.objects.set(`${place.prefix}current.json`, JSON.stringify(record('run-a')));
  const first = await accepted();
  await journalOf(records, 'run-a').append(first);
  expect((await observeCurrentRun(records)).entries).toEqual([first]);
  const second: Entry = {
    seq: 1,
    id: 'two',
    at: 1,
    by: 'grace',
    fact: { kind: 'runner-attached', epoch: 7 },
  };
  await journalOf(records, 'run-a').append(second);
  // Corrupts the first entry, so that the test fails if that entry is fetched again instead of taken from the cache.
  store.objects.set(`${place.prefix}journal/run-a/0000000000.json`, 'unreadable');
  const { entries, progress } = await observeCurrentRun(records);
  expect(entries).toEqual([first, second]);
  expect(progress.runner).toMatchObject({ by: 'grace', epoch: 7 });
});

test('runs are named by their time, so that the latest sorts last', () => {
  expect(runName(new Date('2026-01-02T03:04:05.678Z'), 'ab')).toBe('20260102t030405-ab');
});
