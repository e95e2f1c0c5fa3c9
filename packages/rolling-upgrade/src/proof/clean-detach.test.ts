import { describe, expect, test } from 'vitest';
import { decide } from '../decide/decide.js';
import type { Decision } from '../decide/decision.js';
import { pauseMs } from '../decide/pause.js';
import type { Situation } from '../decide/site.js';
import { replay } from '../journal/advance.js';
import type { Fact } from '../journal/fact.js';
import { nothingYet } from '../journal/progress.js';
import type { Observation } from '../model/observation.js';
import type { RunEvent } from '../perform/events.js';
import { done } from '../perform/outcome.js';
import { aftermath, Scenario, type Setup } from '../simulator/index.js';
import { quick } from '../simulator/profile.js';
import type { Writable } from '../test-support/at-step.js';

/** A scenario whose detach is slow enough for every step that may run in parallel with it to do so. */
function slowDetach(setup: Partial<Setup> = {}): Scenario {
  const profile = { ...quick, attachMs: 4_000 };
  return new Scenario({ seed: 5, nodes: 3, profile, settings: { launchAhead: 'none' }, ...setup });
}

/** Names a journal entry of the first node, such as `step-passed detach-volume`. */
function factOf(event: RunEvent): string | null {
  if (event.kind !== 'recorded' || !('subject' in event.entry.fact)) return null;
  const { kind, subject, step } = event.entry.fact;
  return subject === 'kv-1' ? `${kind} ${step}` : null;
}

/** Upgrades the cluster, and returns the first node's journal entries up to the end of its detach. */
async function duringDetach(scenario: Scenario, hands = scenario.hands()): Promise<readonly string[]> {
  const plan = await scenario.mustPlan('upgrade', '2');
  const facts: (string | null)[] = [];
  await scenario.runOnce(plan, hands, (event) => facts.push(factOf(event)));
  expect(aftermath(scenario.world, plan)).toEqual([]);
  expect(facts).not.toContain('step-reopened detach-volume');
  return facts.slice(0, facts.indexOf('step-passed detach-volume')).filter((fact) => fact !== null);
}

interface Stopped extends Situation {
  readonly decideAfter: (change: (seen: Writable<Observation>) => void) => Decision;
}

/** Stops an upgrade at a journal entry of the first node, appends further entries, and returns the plan, progress and observation. */
async function stoppedAt(fact: string, appended: readonly Fact[] = []): Promise<Stopped> {
  const scenario = slowDetach();
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  await scenario.runOnce(plan, hands, (event) => {
    if (factOf(event) === fact) hands.wish = 'now';
  });
  scenario.world.time.pass(1_500);
  const entries = await scenario.world.journal.read(0);
  const at = scenario.world.time.now;
  const more = appended.map((one, index) => ({
    seq: entries.length + index,
    id: String(index),
    at,
    by: 'runner-1',
    fact: one,
  }));
  const progress = replay(nothingYet, [...entries, ...more]);
  const observation = await scenario.observe();
  const decideAfter = (change: (seen: Writable<Observation>) => void): Decision => {
    const seen = structuredClone(observation) as Writable<Observation>;
    // Hide the moved address from the observation, so that the address step keeps waiting and another step makes the decision.
    for (const { answer } of seen.guests) if (answer.kind === 'answered') answer.addresses = [];
    change(seen);
    return decide({ plan, progress, observation: seen, watch: {}, stop: 'none' }).decision;
  };
  return { plan, progress, observation, decideAfter };
}

function restartOldService(seen: Writable<Observation>): void {
  for (const { instance, answer } of seen.guests)
    if (instance === 'i-001' && answer.kind === 'answered') answer.service = 'running';
}

describe('after a confirmed unmount', () => {
  test('the attach is accepted before the cloud reports the volume as free', async () => {
    const facts = await duringDetach(slowDetach());
    expect(facts.filter((fact) => fact.startsWith('effect-done')).slice(-5)).toEqual([
      'effect-done take-down',
      'effect-done detach-volume',
      'effect-done move-address',
      'effect-done snapshot-volume',
      'effect-done attach-volume',
    ]);
  });

  test('a rejected attach does not delay the address', async () => {
    const facts = await duringDetach(slowDetach());
    expect(facts).toContain('step-passed move-address');
    expect(facts.indexOf('step-passed move-address')).toBeLessThan(
      facts.indexOf('effect-done attach-volume'),
    );
  });

  test.each(['snapshot-volume', 'attach-volume'])(
    '%s waits if the old instance can write again',
    async (step) => {
      const { decideAfter } = await stoppedAt(`step-started ${step}`);
      expect(decideAfter(() => undefined)).toMatchObject({ kind: 'act', step });
      expect(decideAfter(restartOldService)).toMatchObject({ kind: 'wait' });
    },
  );

  test('no snapshot is taken of a volume that a different instance has', async () => {
    const { decideAfter } = await stoppedAt('step-started snapshot-volume');
    const decision = decideAfter((seen) => {
      for (const volume of seen.cloud.volumes) volume.attachment = { kind: 'detaching', instance: 'i-other' };
    });
    expect(decision).toMatchObject({ kind: 'wait' });
  });

  test('a volume that is reported as attached after its detach has passed is detached again', async () => {
    const passed: Fact = {
      kind: 'step-passed',
      subject: 'kv-1',
      step: 'detach-volume',
      says: 'vol-1 is free',
    };
    const { decideAfter } = await stoppedAt('step-started attach-volume', [passed]);
    const decision = decideAfter((seen) => {
      for (const volume of seen.cloud.volumes) volume.attachment = { kind: 'attached', instance: 'i-001' };
    });
    expect(decision).toMatchObject({ kind: 'reopen', step: 'detach-volume' });
  });

  test('a snapshot that is not listed yet counts for a few seconds, unless it has failed', async () => {
    const { decideAfter, plan } = await stoppedAt('step-started attach-volume');
    const unlistedAfter = (ms: number): Decision =>
      decideAfter((seen) => {
        seen.cloud.snapshots = [];
        seen.at += ms;
        for (const guest of seen.guests) guest.at += ms;
      });
    expect(unlistedAfter(0)).toMatchObject({ kind: 'act', step: 'attach-volume' });
    expect(unlistedAfter(plan.settings.freshMs)).toMatchObject({ kind: 'wait' });
    const failed = decideAfter((seen) => {
      for (const snapshot of seen.cloud.snapshots) snapshot.state = 'error';
    });
    expect(failed).toMatchObject({ kind: 'halt', halt: { because: 'the snapshot failed' } });
  });

  test('a runner that takes over does not count a snapshot that is not listed', async () => {
    const { decideAfter } = await stoppedAt('step-started attach-volume', [
      { kind: 'runner-attached', epoch: 9 },
    ]);
    expect(decideAfter(() => undefined)).toMatchObject({ kind: 'act', step: 'attach-volume' });
    expect(decideAfter((seen) => void (seen.cloud.snapshots = []))).toMatchObject({ kind: 'wait' });
  });

  test('polling slows down once the attach is accepted', async () => {
    expect(pauseMs(await stoppedAt('effect-intended attach-volume'), 4)).toBe(200);
    expect(pauseMs(await stoppedAt('effect-done attach-volume'), 4)).toBe(1_000);
  });

  test('a stuck detach halts at the detach, reports the rejected attach once, and can be resumed', async () => {
    const scenario = slowDetach();
    const plan = await scenario.mustPlan('upgrade', '2');
    const hands = scenario.hands();
    hands.ports.belongings.detach = () => Promise.resolve(done());
    const attaches: string[] = [];
    const end = await scenario.runOnce(plan, hands, (event) => {
      if (event.kind === 'answered' && event.effect.kind === 'attach-volume')
        attaches.push(event.outcome.kind);
    });
    expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-1', step: 'detach-volume' } });
    expect(attaches).toEqual(['again']);
    scenario.world.cloud.detach({ kind: 'detach-volume', volume: 'vol-1', instance: 'i-001' });
    await scenario.ask('resume', 'the volume is free');
    expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(aftermath(scenario.world, plan)).toEqual([]);
  });
});

describe('the snapshot and the attach wait for the end of the detach', () => {
  const overlapping = (facts: readonly string[]): readonly string[] =>
    facts.filter((fact) => /(snapshot|attach)-volume/.test(fact));

  test('if the guest did not confirm the unmount', async () => {
    const scenario = slowDetach();
    scenario.world.confirmsUnmount = false;
    expect(overlapping(await duringDetach(scenario))).toEqual([]);
  });

  test('if the confirmation was lost', async () => {
    const scenario = slowDetach();
    const hands = scenario.hands({ loseAnswers: ['stop-service'] });
    expect(overlapping(await duringDetach(scenario, hands))).toEqual([]);
  });

  test('if the instance was stopped as a whole', async () => {
    expect(overlapping(await duringDetach(slowDetach({ strategy: 'replace' })))).toEqual([]);
  });
});
