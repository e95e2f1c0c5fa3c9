import type { FinalizationEntry } from '@moult/aws/internal';
import { neverInterrupted } from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { afterEach, expect, test, vi } from 'vitest';
import { simulateEvidence } from '../test-support/material.js';
import * as journal from '../watch/journal.js';
import { playScenario, type ScenarioContext, type ScenarioResult } from './scenario.js';

afterEach(() => vi.restoreAllMocks());

const { run } = await simulateEvidence();

const event = (kind: FinalizationEntry['kind'], ms: number): FinalizationEntry => ({
  kind,
  target: '2',
  serviceVersion: '2',
  run: run.run,
  by: 'the rehearsal',
  at: new Date(ms).toISOString(),
});

interface Case {
  /** The events that `finalize` records, or why they are unreadable. */
  readonly events?: Error | readonly FinalizationEntry[];
  readonly failure?: Error;
  readonly run?: ScenarioResult['run'];
  readonly scenario?: { readonly rollsBack: true };
  readonly service?: object;
}

async function play(given: Case): Promise<ScenarioResult & { readonly calls: number }> {
  const { events = [], failure, scenario, service = { finalization: {} } } = given;
  vi.spyOn(journal, 'readFinalizationEntries').mockImplementation(() =>
    events instanceof Error ? Promise.reject(events) : Promise.resolve(events),
  );
  const finalize = vi.fn(() => (failure === undefined ? Promise.resolve(0) : Promise.reject(failure)));
  const stage = {
    session: { release: { service }, interrupts: neverInterrupted() },
    commands: { finalize },
    beginPhase: () => undefined,
  } as unknown as ScenarioContext;
  const played = { run: given.run === undefined ? run : given.run, faults: [], checks: [] };
  const result = await playScenario({ ...scenario, play: () => Promise.resolve(played) }, stage);
  return { ...result, calls: finalize.mock.calls.length };
}

test('a completed upgrade is finalized', async () => {
  expect(await play({ events: [event('begun', 1_000), event('finished', 3_500)] })).toMatchObject({
    calls: 1,
    finalized: { target: '2', from: 1_000, to: 3_500, outcome: 'succeeded' },
    checks: [{ held: 'yes', evidence: 'to 2, in 2.5 s' }],
  });
});

test('if nothing was pending, the result claims no finalization, not even that of an earlier run', async () => {
  const events = [event('begun', 1), event('finished', 2)].map((one) => ({ ...one, run: 'earlier' }));
  expect(await play({ events })).toMatchObject({ calls: 1, finalized: undefined, checks: [] });
});

test.each<[string, NonNullable<Case['events']>]>([
  ['before it begins', []],
  ['half-way', [event('begun', 1_000)]],
  ['with an unreadable journal', new Error('timeout')],
])('a finalization that fails %s fails the rehearsal', async (_, events) => {
  const failure = CommandFailed.of('call-refused', 4, 'The service refused.');
  const { checks } = await play({ events, failure });
  expect(checks).toMatchObject([{ held: 'no', evidence: expect.stringContaining('refused') as string }]);
});

test('an unreadable journal is no evidence that nothing was pending', async () => {
  expect((await play({ events: new Error('timeout') })).checks).toMatchObject([{ held: 'undecided' }]);
});

test.each<[string, Case]>([
  ['a scenario that rolls back', { scenario: { rollsBack: true } }],
  ['an unfinished run', { run: { ...run, entries: run.entries.slice(0, -1) } }],
  ['a refused upgrade', { run: null }],
  ['the upgrade of a service without that step', { service: {} }],
])('nothing is finalized after %s', async (_, given) => {
  expect(await play(given)).toMatchObject({ calls: 0, checks: [] });
});
