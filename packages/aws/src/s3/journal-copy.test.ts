import type { Entry } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { entryOf } from '../testing/journal-rules.js';
import { MemoryS3 } from '../testing/memory-s3.js';
import { S3Journal } from './journal.js';
import { Objects } from './objects.js';
import { listRuns } from './runs.js';

const place = { bucket: 'state', prefix: 'journal/run-1/' };
const copy = 'journal/run-1.json';

const finished: Entry = { ...entryOf(20), fact: { kind: 'finished', outcome: 'done', left: [] } };
const entries = [...Array.from({ length: 20 }, (_, seq) => entryOf(seq)), finished];

/** The last entry comes from another process, as after a resume. */
async function storeFinishedRun(): Promise<MemoryS3> {
  const store = new MemoryS3();
  const journal = new S3Journal(store.client(), place);
  for (const entry of entries.slice(0, -1)) await journal.append(entry);
  expect(store.objects.has(copy)).toBe(false);
  await new S3Journal(store.client(), place).append(finished);
  return store;
}

test('a finished run is read with one listing and one object', async () => {
  const store = await storeFinishedRun();
  const before = store.requests.length;
  expect(await new S3Journal(store.client(), place).read(0)).toEqual(entries);
  expect(store.requests.slice(before)).toHaveLength(2);
  expect(await listRuns(store.client(), { bucket: 'state', prefix: 'journal/' })).toEqual(['run-1']);
});

test.each([
  ['cut off', '{"version":1,"entries":['],
  ['out of order', JSON.stringify({ version: 1, entries: entries.toReversed() })],
  ['incomplete', JSON.stringify({ version: 1, entries: entries.slice(0, 5) })],
  ['from a newer Moult', JSON.stringify({ version: 2 })],
])('a copy that is %s does not change what is read', async (_, text) => {
  const store = await storeFinishedRun();
  await new Objects(store.client(), { ...place, prefix: 'journal/' }).put('run-1.json', text);
  expect(await new S3Journal(store.client(), place).read(0)).toEqual(entries);
});

test('a copy does not hide a missing entry', async () => {
  const store = await storeFinishedRun();
  store.objects.delete('journal/run-1/0000000003.json');
  await expect(new S3Journal(store.client(), place).read(0)).rejects.toThrow('0000000003.json is missing');
});
