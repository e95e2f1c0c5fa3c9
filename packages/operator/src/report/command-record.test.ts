import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { Observation, RunEvent } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { withEvent, withSight, type CommandRecord, emptyRecord } from './command-record.js';

const scenario = new Scenario({ seed: 1, nodes: 3 });

const saw = (record: CommandRecord, seen: Observation): CommandRecord =>
  withSight(record, { kind: 'nodes', seen });

/** What a run tells when it writes a fact. */
async function recorded(kind: 'plan-accepted' | 'runner-attached'): Promise<RunEvent> {
  const written = { seq: 0, id: 'one', at: 0, by: 'ada' };
  if (kind === 'runner-attached')
    return { kind: 'recorded', entry: { ...written, fact: { kind, epoch: 1 } } };
  const plan = await scenario.mustPlan('upgrade', '2');
  return { kind: 'recorded', entry: { ...written, fact: { kind, plan } } };
}

test('what was seen last before a run began is the time before it, and what was seen since is now', async () => {
  const [first, second, third] = [
    await scenario.observe(),
    await scenario.observe(),
    await scenario.observe(),
  ];
  const begun = withEvent(saw(saw(emptyRecord, first), second), await recorded('plan-accepted'));
  expect(begun).toMatchObject({ work: 'began', now: null });
  expect(begun.before).toBe(second);
  const ended = saw(withEvent(begun, await recorded('runner-attached')), third);
  expect(ended.work).toBe('began');
  expect([ended.before, ended.now]).toEqual([second, third]);
});

test('of a run that another process began nobody here has seen the time before', async () => {
  const record = withEvent(saw(emptyRecord, await scenario.observe()), await recorded('runner-attached'));
  expect(record).toMatchObject({ work: 'went-on', before: null, now: null });
});

test('a command that writes no entry has carried on no run, whatever it looked at', async () => {
  const looked: RunEvent = { kind: 'looked', at: 0, service: (await scenario.observe()).service };
  expect(withEvent(saw(emptyRecord, await scenario.observe()), looked).work).toBe('none');
});
