import { describe, expect, test } from 'vitest';
import { z } from 'zod';
import { readAcceptedPlans } from '../backup/accepted-plans.js';
import { BackupStore } from '../backup/backup-store.js';
import { S3RestoreJournal } from '../backup/restore-journal.js';
import { MemoryS3 } from '../testing/memory-s3.js';
import { type RunRecord, S3CurrentRun } from './current-run.js';
import { S3FinalizationJournal } from './finalization-journal.js';
import { S3Journal } from './journal.js';
import { S3Lease } from './lease.js';
import { S3Pins } from './pins.js';
import { S3SettingsJournal } from './settings-journal.js';
import { keepUnknownKeys, parseRecord, tryParseRecord } from './stored-record.js';

const place = { bucket: 'state', prefix: 'kv/' };

function createBucket() {
  const store = new MemoryS3();
  const put = (name: string, json: unknown): void =>
    void store.objects.set(`kv/${name}`, { body: JSON.stringify(json), etag: '"put"', at: store.now });
  const get = (name: string): unknown => JSON.parse(store.objects.get(`kv/${name}`)?.body ?? '');
  const s3 = store.client();
  return { s3, put, get, lease: new S3Lease(s3, { ...place, name: 'lease.json' }, () => store.now) };
}

describe('parsing a record', () => {
  const schema = z.object({
    state: z.enum(['on', 'off']),
    data: z
      .discriminatedUnion('kind', [z.strictObject({ kind: z.literal('file'), size: z.int() })])
      .optional(),
    plan: z.union([z.null(), z.object({ version: z.literal(1) })]).optional(),
  });

  test.each([
    [{ state: 'on', version: 2 }, 'version is 2'],
    [{ state: 'standby' }, 'state is "standby"'],
    [{ data: { kind: 'stream' } }, 'data.kind is "stream"'],
    [{ state: 'on', data: { kind: 'file', size: 1, parts: 2 } }, 'it has the key data.parts'],
    [{ state: 'on', plan: { version: 2 } }, 'plan.version is 2'],
  ])('asks for an update first if a newer Moult wrote %j', (json, addition) => {
    expect(() => tryParseRecord('a.json', JSON.stringify(json), schema)).toThrow(
      `Update Moult: a.json has a format that this version does not know (${addition}).`,
    );
  });

  test.each([
    '{"state":',
    '[]',
    '{}',
    '{"state":1}',
    '{"state":""}',
    '{"state":"on","plan":{"version":0}}',
    '{"state":"on","data":{"kind":"file","parts":2}}',
  ])('names %s as damaged', (text) => {
    expect(() => parseRecord('a.json', text, schema)).toThrow(/^a\.json is damaged: /);
  });
});

describe('rewriting a record', () => {
  const item = z.object({ id: z.string(), size: z.int().optional() });
  const schema = z.object({ note: z.string().optional(), main: item, list: z.array(item) });
  const [a, b] = [
    { id: 'a', later: 1 },
    { id: 'b', later: 2 },
  ];
  const stored = parseRecord('', JSON.stringify({ note: 'x', later: 0, main: a, list: [a, b] }), schema);

  test('keeps unknown keys at every depth, and removes known ones', () => {
    const next = { main: { id: 'a', size: 1 }, list: [{ id: 'b' }] };
    expect(keepUnknownKeys(next, stored, ['id'])).toEqual({ later: 0, main: { ...a, size: 1 }, list: [b] });
  });

  test('never moves unknown keys to an object that describes something else', () => {
    const next = { main: { id: 'c' }, list: [{ id: 'c' }] };
    expect(keepUnknownKeys(next, stored, ['id'])).toEqual({ ...next, later: 0 });
    expect(keepUnknownKeys(next, stored)).toHaveProperty('list', next.list);
  });
});

describe.each<[string, (bucket: ReturnType<typeof createBucket>) => Promise<unknown>]>([
  ['current.json', ({ s3 }) => new S3CurrentRun(s3, place).read()],
  ['journal/restore.json', ({ s3 }) => new S3RestoreJournal(s3, place).read()],
  ['journal/settings.json', ({ s3 }) => new S3SettingsJournal(s3, place).read()],
  ['journal/finalization.json', ({ s3 }) => new S3FinalizationJournal(s3, place).read()],
  ['0000000000.json', ({ s3 }) => new S3Journal(s3, place).read(0)],
  ['journal/run/0000000000.json', ({ s3 }) => readAcceptedPlans(s3, place)],
  ['lease.json', ({ lease }) => lease.acquire('ada', 1000)],
  ['i-1.json', ({ s3 }) => new S3Pins(s3, place).keysOf('i-1')],
  ['backups/20260101-000000/manifest.json', ({ s3 }) => new BackupStore(s3, place, {} as never).list()],
])('the reader of %s', (name, read) => {
  test('tells a later version from a damaged object', async () => {
    const bucket = createBucket();
    bucket.put(name, { version: 2, none: 'since' });
    await expect(read(bucket)).rejects.toMatchObject({ reasons: ['newer-format'] });
    bucket.put(name, { version: 1 });
    await expect(read(bucket)).rejects.toThrow(`s3://state/kv/${name} is damaged`);
  });
});

test('an unknown fact in the journal of a run asks for an update', async () => {
  const { s3, put } = createBucket();
  put('0000000000.json', { seq: 0, id: 'one', at: 0, by: 'ada', fact: { kind: 'postponed' } });
  await expect(new S3Journal(s3, place).read(0)).rejects.toMatchObject({ reasons: ['newer-format'] });
});

test('appending to a log keeps the unknown keys of the log and of its entries', async () => {
  const { s3, put, get } = createBucket();
  const entry = {
    restore: 'r',
    backup: { environment: 'dev', id: '1' },
    stage: 'load',
    by: 'ada',
    at: '',
  } as const;
  const earlier = { ...entry, later: 1, backup: { ...entry.backup, later: 2 } };
  put('journal/restore.json', { version: 1, later: 0, entries: [earlier] });
  const journal = new S3RestoreJournal(s3, place);
  const before = await journal.read();
  await journal.record(entry);
  expect(await journal.append(entry, before)).toBe('taken');
  expect(get('journal/restore.json')).toEqual({ version: 1, later: 0, entries: [earlier, entry] });
});

test('a lease keeps its unknown keys until it has another holder', async () => {
  const { lease, put, get } = createBucket();
  const held = { holder: 'ada', epoch: 1, until: 0 };
  put('lease.json', { version: 1, state: 'held', ...held, ms: 1000, later: 1 });
  await lease.renew(held, 1000);
  await lease.release(held);
  expect(get('lease.json')).toMatchObject({ state: 'released', later: 1 });
  await lease.acquire('grace', 1000);
  expect(get('lease.json')).not.toHaveProperty('later');
});

describe('the pointer to the current run', () => {
  const run: RunRecord = { run: 'a', intent: 'upgrade', release: 'v1', by: 'ada', since: '' };

  test('reads the intent "rotation" of earlier versions as an upgrade', async () => {
    const { s3, put } = createBucket();
    put('current.json', { ...run, intent: 'rotation', purpose: 'rotation' });
    expect((await new S3CurrentRun(s3, place).read()).record).toEqual({ ...run, purpose: 'rotation' });
  });

  test('keeps unknown keys within a run, and never passes them to the next', async () => {
    const { s3, put, get } = createBucket();
    const from = { release: 'v0', imageId: 'ami-0' };
    const stored = { ...run, later: 1, from: { ...from, later: 2 } };
    put('current.json', stored);
    const pointer = new S3CurrentRun(s3, place);
    const stale = await pointer.read();
    await pointer.fence(stale, 'mark');
    expect(await pointer.fence(stale, 'other')).toBe('taken');
    expect(get('current.json')).toEqual({ ...stored, fence: 'mark' });
    const last = await pointer.read();
    await pointer.begin({ ...(last.record ?? run), run: 'b' }, last);
    expect(get('current.json')).toEqual({ ...run, run: 'b', from });
  });
});
