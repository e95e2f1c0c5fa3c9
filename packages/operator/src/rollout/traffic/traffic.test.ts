import { judge } from '@moult/history-checker';
import { beforeEach, describe, expect, test } from 'vitest';
import { defaultTraffic, buildSlot, type TrafficSettings } from './slots.js';
import { FakeClock } from './fake-clock.js';
import { FakeStore } from './fake-store.js';
import { Traffic, type TrafficRecord } from './traffic.js';

const members = ['kv-1', 'kv-2', 'kv-3'];
const settings: TrafficSettings = { ...defaultTraffic, seed: 5, prefix: 'traffic/' };

let clock: FakeClock;
let store: FakeStore;
let inPlace: readonly string[];

beforeEach(() => {
  clock = new FakeClock();
  store = new FakeStore(clock);
  inPlace = members;
});

function start(changes: Partial<TrafficSettings> = {}): Traffic {
  return new Traffic(
    { ...settings, ...changes },
    { clock, targets: members.map((name) => store.member(name)), inPlace: () => inPlace },
  );
}

async function end(traffic: Traffic): Promise<TrafficRecord> {
  const stopped = traffic.stop();
  await clock.pass(settings.deadlineMs + 100);
  return stopped;
}

function outcomes({ operations }: TrafficRecord): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { outcome } of operations) counts[outcome] = (counts[outcome] ?? 0) + 1;
  return counts;
}

describe('open-loop traffic', () => {
  test('sends every operation when it is due, and records it with its member', async () => {
    const traffic = start();
    await clock.pass(10_000);
    const record = await end(traffic);
    expect(record.operations.filter(({ kind }) => kind !== 'read')).toHaveLength(401);
    expect(record.operations.filter(({ kind }) => kind === 'read')).toHaveLength(201);
    expect(outcomes(record)).toEqual({ ok: 602 });
    expect(new Set(record.operations.map(({ client }) => client.split('@')[1]))).toEqual(new Set(members));
    for (const { due, start: sent } of record.operations) expect(sent).toBe(due);
  });

  test('is not delayed by members that answer slowly or never', async () => {
    store.moods.set('kv-1', 'slow').set('kv-2', 'hanging');
    const traffic = start();
    await clock.pass(10_000);
    const record = await end(traffic);
    expect(record.operations).toHaveLength(602);
    expect(record.withheld).toEqual([]);
    for (const { due, start: sent } of record.operations) expect(sent).toBe(due);
  });

  test('records an unknown outcome after the deadline, also if the member ignores the abort signal', async () => {
    for (const member of members) store.moods.set(member, 'hanging');
    const traffic = start();
    await clock.pass(2_000);
    const record = await end(traffic);
    expect(Object.keys(outcomes(record))).toEqual(['unknown']);
    for (const { start: sent, end: ended } of record.operations) expect((ended ?? 0) - sent).toBe(1_050);
  });

  test('records a failure if the member reports that nothing was done, and an unknown outcome if it throws', async () => {
    store.moods.set('kv-1', 'refusing').set('kv-2', 'throwing');
    const traffic = start();
    await clock.pass(3_000);
    const counts = outcomes(await end(traffic));
    expect(counts['failed']).toBeGreaterThan(40);
    expect(counts['unknown']).toBeGreaterThan(40);
    expect(counts['ok']).toBeGreaterThan(40);
  });

  test('writes no value twice', async () => {
    const traffic = start();
    await clock.pass(20_000);
    const { operations } = await end(traffic);
    const values = operations.flatMap((one) => (one.kind === 'read' ? [] : [one.value]));
    expect(new Set(values).size).toBe(values.length);
  });

  test('produces both successful and refused compare-and-sets', async () => {
    const traffic = start({ keys: 3 });
    await clock.pass(20_000);
    const { operations } = await end(traffic);
    const cas = operations.flatMap((one) =>
      one.kind === 'compare-and-set' && one.outcome === 'ok' ? [one.returned] : [],
    );
    expect(cas.filter((yes) => yes).length).toBeGreaterThan(20);
    expect(cas.filter((yes) => !yes).length).toBeGreaterThan(20);
  });

  test('never bases two compare-and-sets of a client on the same read', async () => {
    const traffic = start({ keys: 3, readEveryMs: 500 });
    await clock.pass(20_000);
    const { operations } = await end(traffic);
    const bases = operations.flatMap((one) =>
      one.kind === 'compare-and-set'
        ? [`${one.client.split('@')[0] ?? ''} ${one.key} ${String(one.expected)}`]
        : [],
    );
    expect(bases.length).toBeGreaterThan(20);
    expect(new Set(bases).size).toBe(bases.length);
  });

  test('sends the operations of in-place clients only to members that are not being replaced', async () => {
    inPlace = ['kv-1', 'kv-3'];
    const traffic = start();
    await clock.pass(3_000);
    const asked = (await end(traffic)).operations.map(({ client }) => client.split('@'));
    const of = (group: string): Set<string | undefined> =>
      new Set(asked.filter(([name]) => name?.startsWith(group)).map(([, member]) => member));
    expect(of('in-place')).toEqual(new Set(['kv-1', 'kv-3']));
    expect(of('all')).toEqual(new Set(members));
  });

  test('records the group of each client', async () => {
    inPlace = ['kv-1'];
    const traffic = start();
    await clock.pass(3_000);
    const { operations, groups } = await end(traffic);
    const members = (group: string): Set<string | undefined> =>
      new Set([...groups].filter(([, one]) => one === group).map(([client]) => client.split('@')[1]));
    expect(members('in-place')).toEqual(new Set(['kv-1']));
    expect(members('all').size).toBe(3);
    expect(new Set(operations.map(({ client }) => client))).toEqual(new Set(groups.keys()));
  });

  test('stops at its maximum duration, and leaves no timer', async () => {
    const traffic = start({ longestMs: 2_000 });
    await clock.pass(60_000);
    expect(traffic.ended).toBe(true);
    const record = await end(traffic);
    expect(record.schedule.to - record.schedule.from).toBe(2_000);
    expect(clock.timers).toBe(0);
  });

  test('stops at its maximum number of operations', async () => {
    const traffic = start({ mostOperations: 100 });
    await clock.pass(60_000);
    expect(traffic.ended).toBe(true);
    expect((await end(traffic)).operations).toHaveLength(100);
  });

  test('withholds and records the operations that would pile up after a stall', async () => {
    for (const member of members) store.moods.set(member, 'hanging');
    const traffic = start();
    await clock.pass(100);
    await clock.sleepThrough(60_000);
    const record = await end(traffic);
    expect(record.withheld.length).toBeGreaterThan(3_000);
    expect(record.operations.length).toBeLessThan(200);
  });

  test('produces linearizable histories, also with members that lose responses', async () => {
    store.moods.set('kv-2', 'forgetful');
    const traffic = start({ keys: 5 });
    await clock.pass(20_000);
    const { operations } = await end(traffic);
    const verdict = judge({ initial: new Map(), operations });
    expect(verdict.kind).toBe('ok');
    expect(verdict.operations).toBeGreaterThan(1_000);
  });

  test('produces histories in which the checker finds lost writes', async () => {
    const traffic = start();
    await clock.pass(10_000);
    store.values.clear();
    await clock.pass(5_000);
    const { operations } = await end(traffic);
    expect(judge({ initial: new Map(), operations }).kind).toBe('violation');
  });
});

test('the schedule depends only on the seed', () => {
  const keys = (seed: number): string[] =>
    Array.from({ length: 100 }, (_, at) => buildSlot({ ...settings, seed }, 'write', at).key);
  expect(keys(1)).toEqual(keys(1));
  expect(keys(1)).not.toEqual(keys(2));
  expect(new Set(keys(1)).size).toBeGreaterThan(35);
});
