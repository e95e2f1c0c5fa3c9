import { type Owner, thisProcess } from '@moult/aws/internal';
import { beforeEach, expect, test, vi } from 'vitest';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { LockRecord } from './lock-record.js';
import { noteOwner, readOwner } from './terraform-owner.js';

const records = { bucket: 'moult-state', prefix: 'moult/prod/consul/' };
const state = { bucket: 'moult-state', key: 'terraform/prod/consul' };
const began = Date.UTC(2026, 0, 2, 3, 4, 5);

/** Processes of earlier runs. */
const dead: Owner = { ...thisProcess(), pid: 4_000_001 };
const living: Owner = { ...thisProcess(), pid: 4_000_002 };
/** Every process except `living` counts as dead. */
const stateOf = ({ pid }: Owner) => (pid === living.pid ? 'alive' : 'dead');

let store: MemoryObjects;

beforeEach(() => {
  store = new MemoryObjects();
});

const begin = () =>
  LockRecord.begin({
    s3: store.client(),
    records,
    state,
    holder: 'ada',
    now: () => new Date(began),
    everyMs: 1,
    stateOf,
  });

const noted = () => readOwner(store.client(), records);

/** Writes the state's lock file. */
function lockTaken(id: string, at: number): void {
  store.objects.set(`${state.key}.tflock`, JSON.stringify({ ID: id, Created: new Date(at).toISOString() }));
}

async function noteBefore(processes: readonly Owner[], lock: string | null): Promise<void> {
  const held = lock === null ? null : { id: lock, by: dead };
  await noteOwner(store.client(), records, { holder: 'grace', processes, lock: held });
}

test('the owner is recorded before Terraform starts, and cleared when the work is done', async () => {
  const notes = await begin();
  expect((await noted())?.processes).toEqual([thisProcess()]);
  await notes.add(process.ppid, 'takes-none');
  expect((await noted())?.processes.map(({ pid }) => pid)).toEqual([process.pid, process.ppid]);
  notes.ended('by-itself');
  await notes.end();
  expect(await noted()).toEqual({ holder: 'ada', processes: [], lock: null });
});

test("Terraform's lock is recorded while it runs, and is stale once it is dead", async () => {
  const notes = await begin();
  await notes.add(process.ppid, 'takes-lock');
  lockTaken('lock-1', began + 1_500);
  await vi.waitFor(async () => expect((await noted())?.lock?.id).toBe('lock-1'));
  notes.ended('killed');
  await notes.end();
  const next = await begin();
  expect(next.isStale('lock-1')).toBe(true);
  expect(next.isStale('lock-2')).toBe(false);
});

test('a lock from just before Terraform was killed is recorded, and one from afterwards is not', async () => {
  const notes = await begin();
  await notes.add(process.ppid, 'takes-lock');
  lockTaken('lock-1', began);
  notes.ended('killed');
  await notes.end();
  expect((await noted())?.lock?.id).toBe('lock-1');

  store.objects.clear();
  const later = await begin();
  await later.add(process.ppid, 'takes-lock');
  later.ended('killed');
  lockTaken('of a person', began + 1);
  await later.end();
  expect((await noted())?.lock).toBeNull();
});

// Safety rule: the evidence that a lock is stale must survive later runs that die early, or the lock would have to be removed by hand.
test.each(['is killed', 'fails'])('the proof of a dead lock outlives a run that %s in init', async (how) => {
  await noteBefore([dead], 'lock-1');
  const second = await begin();
  await second.add(process.ppid, 'takes-none');
  if (how === 'fails') {
    second.ended('by-itself');
    await second.end();
  }
  const third = await begin();
  expect(third.isStale('lock-1')).toBe(true);
});

// Safety rule: two Terraform processes on one state lose track of each other's resources.
test('the lock of a manual Terraform run is kept, even after a runner has died', async () => {
  const killed = await begin();
  await killed.add(process.ppid, 'takes-lock');
  lockTaken('of the dead', began + 1_500);
  await vi.waitFor(async () => expect((await noted())?.lock?.id).toBe('of the dead'));
  // The dead run's Terraform was interrupted and released its lock, but no process was left to record that. A user then takes a new lock.
  lockTaken('of a person', began + 60_000);
  const next = await begin();
  expect(next.isStale('of a person')).toBe(false);
});

test('a lock that predates our Terraform, or appears during a call that takes none, is foreign', async () => {
  lockTaken('older', began - 1);
  const notes = await begin();
  await notes.add(process.ppid, 'takes-lock');
  await new Promise((done) => setTimeout(done, 20));
  notes.ended('by-itself');
  lockTaken('beside', began + 1);
  await notes.add(process.ppid, 'takes-none');
  await new Promise((done) => setTimeout(done, 20));
  expect((await noted())?.lock).toBeNull();
});

test('a Terraform that exited by itself holds no lock: the observed one may have caused its failure', async () => {
  const notes = await begin();
  await notes.add(process.ppid, 'takes-lock');
  lockTaken('of a person', began + 10);
  await vi.waitFor(async () => expect((await noted())?.lock?.id).toBe('of a person'));
  notes.ended('by-itself');
  expect(notes.isStale('of a person')).toBe(false);
  await vi.waitFor(async () => expect((await noted())?.lock).toBeNull());
});

test('earlier live processes stay recorded until Terraform has held the lock', async () => {
  await noteBefore([dead, living], null);
  const notes = await begin();
  await notes.end();
  expect((await noted())?.processes).toEqual([living]);
  const later = await begin();
  later.alone();
  await later.end();
  expect((await noted())?.processes).toEqual([]);
});

test('of two concurrent writes, the later one wins', async () => {
  const notes = await begin();
  const first = notes.add(process.ppid, 'takes-none');
  const second = notes.end();
  await Promise.all([first, second]);
  expect((await noted())?.processes).toEqual([]);
});
