import type { AlarmState } from '@moult/aws/internal';
import { expect, test, vi } from 'vitest';
import type { AlarmOptions } from '../../account/settings/define-cluster.js';
import { CheckedRun } from '../../testing/checked-run.js';
import { alarmCheck } from './alarms.js';

vi.setConfig({ testTimeout: 60_000 });

type State = AlarmState['state'] | 'missing' | 'unreadable';

/** An alarm with a period of one minute, whose state depends on how long (ms) the canary has been baking. */
function alarm(run: CheckedRun, stateAt: (bakingMs: number) => State, options: Partial<AlarmOptions> = {}) {
  const { world } = run.scenario;
  return alarmCheck({ names: ['errors'], ...options }, async () => {
    const entries = await world.journal.read(0);
    const bake = entries.find(({ fact }) => fact.kind === 'step-started' && fact.step === 'prove');
    const state = stateAt(bake === undefined ? -1 : world.time.now - bake.at);
    if (state === 'unreadable') throw new Error('AccessDenied');
    return state === 'missing' ? [] : [{ name: 'errors', state, reason: 'over 5', evaluationMs: 60_000 }];
  });
}

test.each<[State, string]>([
  ['firing', 'errors is firing (over 5)'],
  ['missing', 'is named errors'],
  ['unreadable', 'cannot read the alarms: AccessDenied'],
  ['no-data', 'no data for'],
])('an alarm that is %s stops a run before the first node, or after the canary', async (state, says) => {
  for (const [from, replaced] of [
    [-1, []],
    [0, ['kv-1']],
  ] as const) {
    const run = new CheckedRun();
    const end = await run.run([alarm(run, (ms) => (ms >= from ? state : 'ok'))]);
    expect(end).toMatchObject({ kind: 'paused', because: expect.stringContaining(says) as unknown });
    expect([await run.replaced(), run.problems()]).toEqual([replaced, []]);
  }
});

test('an alarm is watched for longer than its evaluation time, unless watchSeconds says otherwise', async () => {
  const late = (ms: number): State => (ms > 100_000 && ms < 115_000 ? 'firing' : 'ok');
  const watched = new CheckedRun();
  expect(await watched.run([alarm(watched, late)])).toMatchObject({
    check: { at: 'after-node', node: 'kv-1' },
  });
  const brief = new CheckedRun();
  expect(await brief.run([alarm(brief, late, { watchSeconds: 0 })])).toMatchObject({ kind: 'finished' });
});

test('a short gap in the data delays the run', async () => {
  const run = new CheckedRun();
  const gap = alarm(run, (ms) => (ms >= 0 && ms < 180_000 ? 'no-data' : 'ok'), { watchSeconds: 0 });
  expect(await run.run([gap])).toMatchObject({ kind: 'finished' });
  expect(await run.facts()).toContainEqual(expect.objectContaining({ says: 'no data yet: errors' }));
});

test.each<[State, boolean, true | undefined]>([
  ['firing', true, true],
  ['firing', false, undefined],
  ['missing', true, undefined],
])('an alarm that is %s, with rollback: %s, requests a rollback: %s', async (state, rollback, expected) => {
  const run = new CheckedRun();
  const end = await run.run([alarm(run, (ms) => (ms >= 0 ? state : 'ok'), { rollback })]);
  expect(end.kind === 'paused' ? end.check?.rollback : end.kind).toBe(expected);
});

test('a runner whose configuration has no rollback requests none, whatever the plan allows', async () => {
  const run = new CheckedRun();
  const planned = { ...alarm(run, (ms) => (ms >= 0 ? 'firing' : 'ok')), rollback: true } as const;
  const end = await run.run([planned]);
  expect(end.kind === 'paused' ? end.check?.rollback : end.kind).toBeUndefined();
});
