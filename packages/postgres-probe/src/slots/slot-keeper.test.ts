import { expect, test, vi } from 'vitest';
import * as members from '../client/member.js';
import { postgresRules } from '../driver/rules.js';
import { postgres } from '../service/index.js';
import { factsOf } from '../test-support/observations.js';
import { createSuccession, declaringFeed, feed, type SuccessionChanges } from '../test-support/slots.js';
import * as slotCopies from './slot-copies.js';
import { SlotKeeper } from './slot-keeper.js';

const handover = { from: 'pg-1', to: 'pg-2' };

/** A keeper whose members are `state.now`. Decoding changes them to `state.decoded`. */
function createKeeper(now: SuccessionChanges, accepted: readonly string[] = []) {
  const state = { now, decoded: now, ms: 0, calls: new Array<string>() };
  const copies = {
    prepareStop: vi.fn(() => Promise.resolve()),
    read: () => Promise.resolve(createSuccession(state.now)),
    decode: (node: string) => {
      state.now = state.decoded;
      return Promise.resolve(void state.calls.push(`decode ${node}`));
    },
    drop: (node: string) => Promise.resolve(void state.calls.push(`drop ${node}`)),
  };
  const keeper = new SlotKeeper({
    copies,
    now: () => state.ms,
    acceptsLoss: (name) => accepted.includes(name),
  });
  return { state, copies, prepare: (settings = declaringFeed) => keeper.prepare(handover, settings, {}) };
}

const uncopied = { standby: { slots: [] } };

test('a switchover waits for the copy of a declared slot, however long that takes', async () => {
  const { state, prepare } = createKeeper(uncopied);
  expect((await prepare())?.because).toMatch(/feed is not usable on pg-2.*--accept-loss feed/);
  state.ms = 3_600_000;
  expect(await prepare()).toMatchObject({ kind: 'again' });
  state.now = {};
  expect([await prepare(), state.calls]).toEqual([null, []]);
});

test('an undeclared or invalid slot delays no switchover', async () => {
  expect(await createKeeper(uncopied).prepare({})).toBeNull();
  const invalid = { ...uncopied, primary: { slots: [{ ...feed, isInvalid: true }] } };
  expect(await createKeeper(invalid).prepare()).toBeNull();
});

test('consumers cannot keep the old primary from stopping, whether or not their slots are declared', async () => {
  const { copies, prepare } = createKeeper({});
  await prepare({});
  expect(copies.prepareStop).toHaveBeenCalledWith('pg-1', {});
});

test('an accepted loss happens only after a minute without progress', async () => {
  const { state, prepare } = createKeeper({ standby: { wal: [] } }, ['feed']);
  expect(await prepare()).not.toHaveProperty('isDownloading');
  Object.assign(state, { ms: 60_000, now: { standby: { wal: ['0000000100000000000000FF'] } } });
  expect(await prepare()).toMatchObject({ kind: 'again', isDownloading: true });
  state.ms = 119_999;
  expect(await prepare()).toMatchObject({ kind: 'again' });
  state.ms = 120_000;
  expect(await prepare()).toBeNull();
});

test('a copy that is behind is decoded, and is made anew only if nothing else would advance it', async () => {
  const behind = { copy: { catalogXmin: 699 } };
  const cured = createKeeper(behind);
  cured.state.decoded = {};
  expect([await cured.prepare(), cured.state.calls]).toEqual([null, ['decode pg-2']]);

  const following = createKeeper({ copy: { ...behind.copy, confirmed: 0xff_00_00_60 } });
  await following.prepare();
  expect(following.state.calls).toEqual(['decode pg-2']);

  const stuck = createKeeper(behind);
  expect(await stuck.prepare()).toMatchObject({ kind: 'again' });
  expect(stuck.state.calls).toEqual(['decode pg-2', 'drop pg-2']);
});

test.each([
  ['a created', {}],
  ['an adopted', { adopted: {} }],
])('the driver of %s cluster requests no switchover before the copy is usable', async (_, origin) => {
  const { state, copies } = createKeeper(uncopied);
  const switchOver = vi.fn(() => Promise.resolve());
  vi.spyOn(slotCopies, 'openSlotCopies').mockReturnValue(copies);
  vi.spyOn(members, 'connectToPostgres').mockImplementation((__, node) => {
    const answer = <Value>(value: Value) => vi.fn(() => Promise.resolve(value));
    const { database, patroni, members: listed } = factsOf(node);
    const client = { status: answer(database), patroni: answer(patroni), members: answer(listed) };
    return Promise.resolve({ ...client, settings: answer(declaringFeed), switchOver } as never);
  });
  const connection = { nodes: ['pg-1', 'pg-2', 'pg-3'], now: () => 0, ...origin } as never;
  const driver = postgres.driver({ connection, rules: postgresRules, snapshots: '' });
  const transfer = () => driver.transferLeadership('pg-1', 'pg-2', { token: '', notAfter: 10_000 });

  expect(await transfer()).toMatchObject({
    kind: 'again',
    because: expect.stringContaining('feed') as string,
  });
  expect(switchOver).not.toHaveBeenCalled();
  state.now = {};
  await transfer();
  expect(switchOver).toHaveBeenCalledOnce();
});

test('the Patroni configuration of an adopted cluster is left unchanged', async () => {
  vi.restoreAllMocks();
  const copies = slotCopies.openSlotCopies({ adopted: {} } as never);
  await expect(copies.prepareStop('pg-1', {})).resolves.toBeUndefined();
});
