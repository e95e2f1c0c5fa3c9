import { describe, expect, test } from 'vitest';
import type { StepName } from '../model/step-name.js';
import { aftermath, type Hands, type Listener, Scenario } from '../simulator/index.js';
import { wrongAfter } from '../test-support/story.js';

const minute = 60_000;

/** Makes every launch for these nodes fail. */
function refuseMachines(hands: Hands, nodes: readonly string[]): void {
  const launch = hands.ports.machines.launch.bind(hands.ports.machines);
  hands.ports.machines.launch = (effect, call) =>
    nodes.includes(effect.node)
      ? Promise.resolve({ kind: 'again', because: 'InsufficientInstanceCapacity' })
      : launch(effect, call);
}

/** Runs a callback when a step has passed. */
function whenPassed(name: StepName, act: () => void): Listener {
  return (event) => {
    if (event.kind === 'recorded' && event.entry.fact.kind === 'step-passed') {
      if (event.entry.fact.step === name) act();
    }
  };
}

/** A new cluster whose first node is running, and whose other nodes have not been launched. */
async function halfFormed(stopRequest: Hands['wish']) {
  const scenario = new Scenario({ seed: 2, nodes: 3, running: 'nothing' });
  const plan = await scenario.mustPlan('create', '1');
  const hands = scenario.hands();
  refuseMachines(hands, ['kv-2', 'kv-3']);
  let stoppedAt = 0;
  const end = await scenario.runOnce(
    plan,
    hands,
    whenPassed('start-service', () => {
      hands.wish = stopRequest;
      stoppedAt = scenario.world.time.now;
    }),
  );
  return { scenario, plan, end, tookMs: scenario.world.time.now - stoppedAt };
}

describe('a cluster that is being created', () => {
  test('stops at the first Ctrl-C, because its first node cannot become healthy alone', async () => {
    const { scenario, plan, end, tookMs } = await halfFormed('safe-point');
    expect(end).toEqual({ kind: 'interrupted', at: 'now' });
    expect(tookMs).toBeLessThan(5_000);
    expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
    expect(wrongAfter({ scenario, plan })).toEqual([]);
  });

  test('pauses at once', async () => {
    const { scenario } = await halfFormed('now');
    await scenario.ask('pause', 'lunch');
    expect(await scenario.runOnce(null)).toEqual({ kind: 'paused', because: 'lunch' });
  });

  test('is completed by an abort, because no plan could continue from a partial cluster', async () => {
    const { scenario, plan } = await halfFormed('now');
    await scenario.ask('abort', 'not today');
    expect(await scenario.runOnce(null)).toEqual({ kind: 'finished', outcome: 'aborted', left: [] });
    expect(aftermath(scenario.world, plan)).toEqual([]);
  });
});

test('an abort does not wait for a launch that keeps failing', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  scenario.world.service.sickImages.add('ami-2');
  const crowded = (): Hands => {
    const hands = scenario.hands();
    refuseMachines(hands, ['kv-2']);
    return hands;
  };
  expect(await scenario.runOnce(plan, crowded())).toMatchObject({ halt: { subject: 'kv-1', step: 'prove' } });
  await scenario.ask('abort', 'the canary is sick');
  const before = scenario.world.time.now;
  expect(await scenario.runOnce(null, crowded())).toMatchObject({ kind: 'finished', left: ['kv-1'] });
  expect(scenario.world.time.now - before).toBeLessThan(2 * minute);
});

test('the first Ctrl-C ends a run whose node is back and waits for another member that is gone', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const end = await scenario.runOnce(
    plan,
    hands,
    whenPassed('start-service', () => {
      hands.wish = 'safe-point';
      scenario.world.lose('kv-2');
    }),
  );
  expect(end).toEqual({ kind: 'interrupted', at: 'now' });
  expect(scenario.world.service.isUp('kv-1')).toBe(true);
});

test('a node that is down is recovered although the credentials expire soon', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3, strategy: 'replace' });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const cloud = hands.ports.eyes.cloud.bind(hands.ports.eyes);
  let end: number | 'never' = 'never';
  hands.ports.eyes.cloud = async (...asked) => ({ ...(await cloud(...asked)), credentialsEnd: end });
  const { time } = scenario.world;
  const heard = whenPassed('take-down', () => {
    if (end === 'never') end = time.now + 14 * minute;
  });
  expect(await scenario.runOnce(plan, hands, heard)).toMatchObject({
    kind: 'halted',
    halt: { subject: 'kv-2' },
  });
  expect(scenario.world.service.upVoters()).toHaveLength(3);
});

test('an abort finishes although the guard cannot be restored, and the next run restores it', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const deaf = (): Hands => {
    const hands = scenario.hands();
    hands.ports.driver.restoreGuard = () => Promise.resolve({ kind: 'again', because: 'no leader' });
    return hands;
  };
  expect(await scenario.runOnce(plan, deaf())).toMatchObject({
    kind: 'halted',
    halt: { step: 'restore-guard', safe: ['No node is out.'] },
  });
  await scenario.ask('abort', 'enough');
  expect(await scenario.runOnce(null, deaf())).toEqual({ kind: 'finished', outcome: 'aborted', left: [] });
  expect(scenario.world.service.guard).toEqual({ cleanup: 'false' });
  expect(await scenario.runToEnd(await scenario.mustPlan('upgrade', '2'))).toMatchObject({ outcome: 'done' });
  expect(scenario.world.service.guard).toEqual({ cleanup: 'true' });
});

test('the first Ctrl-C interrupts an abort, which continues later', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const first = scenario.hands();
  const launched = whenPassed('launch', () => {
    first.wish = 'now';
  });
  await scenario.runOnce(plan, first, launched);
  await scenario.ask('abort', 'not today');
  const hands = scenario.hands();
  hands.wish = 'safe-point';
  expect(await scenario.runOnce(null, hands)).toEqual({ kind: 'interrupted', at: 'safe-point' });
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted', left: [] });
});

test('the first Ctrl-C ends a run whose observations fail', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  hands.ports.eyes.cloud = () => Promise.reject(new Error('no network'));
  let observationCount = 0;
  const end = await scenario.runOnce(plan, hands, ({ kind }) => {
    if (kind === 'blind') observationCount += 1;
    if (observationCount === 3) hands.wish = 'safe-point';
  });
  expect(end).toEqual({ kind: 'interrupted', at: 'safe-point' });
  expect(observationCount).toBe(3);
});
