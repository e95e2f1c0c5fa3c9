import type { Entry, RunEvent, StepName } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { TimeSplit, creationTimeLine, type UnderWay, underWayAfter } from './creation-time.js';

const wait = (at: number, ...waits: readonly (readonly [StepName, 'open' | 'well'])[]): RunEvent => ({
  kind: 'waiting',
  at,
  waits: waits.map(([step, state]) => ({
    subject: `kv-${step}`,
    step,
    for: state === 'open' ? [{ kind: 'not-yet', on: 'x', says: 'not yet', evidence: {} }] : [],
  })),
});
const recorded = (at: number, fact: Entry['fact']): RunEvent => ({
  kind: 'recorded',
  entry: { id: 'e', seq: 0, at, by: 'ada', fact },
});

const intended = (at: number, subject: string): RunEvent =>
  recorded(at, {
    kind: 'effect-intended',
    subject,
    step: 'start-service',
    attempt: 1,
    effect: { kind: 'start-service', instance: 'i-1', node: subject, mode: 'form' },
  });

test.each<[string, readonly RunEvent[], readonly string[]]>([
  ['a wait for an instance', [wait(0, ['launch', 'open'])], ['boot']],
  ['a wait for the service', [wait(0, ['start-service', 'open'], ['prove', 'well'])], ['service', 'watched']],
  ['a call', [intended(0, 'kv-1')], ['service']],
  [
    'a call whose step has passed',
    [
      intended(0, 'kv-1'),
      recorded(1, { kind: 'step-passed', subject: 'kv-1', step: 'start-service', says: '' }),
    ],
    [],
  ],
  [
    'the start of an image test, which makes no call',
    [recorded(0, { kind: 'step-started', subject: 'kv-1', step: 'test-replacement' })],
    ['boot'],
  ],
  [
    'the recorded start of a launch step',
    [recorded(0, { kind: 'step-started', subject: 'kv-1', step: 'launch' })],
    [],
  ],
])('the steps in progress after %s', (_, events, shares) => {
  const underWay = events.reduce<UnderWay>(underWayAfter, new Map());
  expect([...underWay.values()]).toEqual(shares);
});

test('the phases add up to the total, and an observation older than a recorded fact is not counted twice', () => {
  const split = new TimeSplit();
  const passed = (at: number, step: StepName): void =>
    split.hear(recorded(at, { kind: 'step-passed', subject: `kv-${step}`, step, says: '' }));
  split.hear(wait(1_000, ['launch', 'open'], ['start-service', 'open']));
  passed(4_000, 'launch');
  passed(6_000, 'start-service');
  split.hear(wait(5_500, ['prove', 'well']));
  passed(9_000, 'prove');
  split.hear(recorded(9_500, { kind: 'finished', outcome: 'done', left: [] }));
  const took = split.took({ wholeMs: 20_000, terraformMs: 8_000, terraformCalls: 3 });
  expect(took).toMatchObject({ bootMs: 3_000, serviceMs: 2_000, watchedMs: 3_000, restMs: 4_000 });
  expect(creationTimeLine(took)).toBe(
    'took 20.0 s: terraform 8.0 s (3 calls), machines 3.0 s, service 2.0 s, Moult 7.0 s (35 %), 3.0 s of it bake time',
  );
});

test('every phase of a creation has some time, and their sum does not exceed the total', async () => {
  const scenario = new Scenario({ seed: 3, nodes: 3, running: 'nothing' });
  const split = new TimeSplit();
  const times: number[] = [];
  await scenario.runOnce(await scenario.mustPlan('create', '1'), scenario.hands(), (event) => {
    times.push(event.kind === 'recorded' ? event.entry.at : event.at);
    split.hear(event);
  });
  const wholeMs = Math.max(...times) - Math.min(...times);
  const took = split.took({ wholeMs, terraformMs: 0, terraformCalls: 0 });
  const { bootMs, serviceMs, watchedMs, restMs } = took;
  for (const share of [bootMs, serviceMs, watchedMs, restMs]) expect(share).toBeGreaterThan(0);
  expect(bootMs + serviceMs + watchedMs + restMs).toBe(wholeMs);
});
