import type { Entry } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { beforeAll, expect, test } from 'vitest';
import type { RunRead } from '../watch/journal.js';
import { type CreatedResources, createdOnceCheck } from './created-once.js';
import { checkReplacementFirst } from './replacement-first.js';

let run: RunRead;
let created: RunRead;
let made: CreatedResources;

const volumes = ['vol-1', 'vol-2', 'vol-3'];

const idsIn = (entries: readonly Entry[], what: string): string[] =>
  entries.flatMap(({ fact }) =>
    fact.kind === 'effect-done' && fact.result[what] !== undefined ? [String(fact.result[what])] : [],
  );

beforeAll(async () => {
  const scenario = new Scenario({ seed: 3, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  await scenario.runToEnd(plan);
  run = { run: 'b', intent: 'upgrade', plan, entries: await scenario.world.journal.read(0) };
  created = { ...run, run: 'a', intent: 'create', entries: run.entries.map(asCreation) };
  const machines = [...idsIn(created.entries, 'instance'), ...idsIn(run.entries, 'instance')];
  made = { machines, snapshots: savedIn(run.entries), volumes };
});

/** Derives the created snapshots from the requests recorded in the journal, because the response with the snapshot id may be lost. */
function savedIn(entries: readonly Entry[]): CreatedResources['snapshots'] {
  return entries.flatMap(({ fact }) =>
    fact.kind === 'effect-intended' && fact.effect.kind === 'snapshot-volume'
      ? [{ id: `snap-of-${fact.effect.volume}`, volume: fact.effect.volume }]
      : [],
  );
}

/** Rewrites a journal entry as if it belonged to the run that created the cluster, with other instance ids. */
function asCreation(entry: Entry): Entry {
  const { fact } = entry;
  if (fact.kind !== 'effect-done' || fact.result['instance'] === undefined) return entry;
  return { ...entry, fact: { ...fact, result: { instance: `${String(fact.result['instance'])}-created` } } };
}

const check = (changed: Partial<CreatedResources> = {}): ReturnType<typeof createdOnceCheck> =>
  createdOnceCheck({ ...made, ...changed }, { created, run, volumes });

test('resources that were created once pass, with their counts', () => {
  expect(check()).toMatchObject({
    held: 'yes',
    evidence: '6 instances, 3 snapshots, 3 data volumes were created, all as planned and journaled',
  });
});

test('an instance that was launched twice fails and is named, although one was terminated', () => {
  expect(check({ machines: [...made.machines, 'i-twin'] })).toMatchObject({
    held: 'no',
    evidence: 'instances that are in no journal: i-twin',
  });
});

test('a duplicate snapshot, a snapshot of an unknown volume, and an extra volume each fail', () => {
  const { volume = '' } = made.snapshots[0] ?? {};
  expect(check({ snapshots: [...made.snapshots, { id: 'snap-twin', volume }] })).toMatchObject({
    held: 'no',
    evidence: 'snapshots that are in no journal: snap-twin',
  });
  expect(check({ snapshots: [...made.snapshots, { id: 'snap-x', volume: 'vol-x' }] }).held).toBe('no');
  expect(check({ volumes: [...volumes, 'vol-4'] }).held).toBe('no');
});

test('a planned snapshot that is missing fails too', () => {
  expect(check({ snapshots: made.snapshots.slice(1) })).toMatchObject({
    held: 'no',
    evidence: '2 snapshots for 3',
  });
});

test('taking a node down before its replacement runs or was tested fails', () => {
  const held = (entries: readonly Entry[]): string | undefined =>
    checkReplacementFirst({ ...run, entries })[0]?.held;
  const without = (step: string): Entry[] =>
    run.entries.filter(
      ({ fact }) => !(fact.kind === 'step-passed' && fact.step === step && fact.subject === 'kv-2'),
    );
  expect(held(run.entries)).toBe('yes');
  expect(held(without('launch'))).toBe('no');
  expect(held(without('test-replacement'))).toBe('no');
  expect(held([])).toBe('undecided');
  expect(checkReplacementFirst({ ...run, plan: { ...run.plan, strategy: 'replace' } })).toEqual([]);
});
