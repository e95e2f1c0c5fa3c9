import { expect, test } from 'vitest';
import type { DataRepair } from '../model/data-repair.js';
import { breakNode } from '../simulator/breakage.js';
import { Scenario } from '../simulator/scenario.js';
import { ringOf } from '../test-support/ring.js';

/** A ring whose second node owes a data repair that never ends, whenever `isOwed` says so. */
function createRing(state: DataRepair['state'], isOwed: (scenario: Scenario) => boolean = () => true) {
  const scenario = new Scenario(ringOf(3));
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const observe = driver.look.bind(driver);
  driver.look = async (nodes) => ({
    ...(await observe(nodes)),
    dataRepairs: isOwed(scenario) ? [{ node: 'kv-2', state, because: 'it crashed' }] : [],
  });
  return { scenario, hands };
}

const hasStarted = ({ world }: Scenario) => world.effects.has('start-service');

test.each(['due', 'running', 'unknown'] as const)(
  'no node stops while a data repair is %s',
  async (state) => {
    const { scenario, hands } = createRing(state);
    const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands);
    expect(end).toMatchObject({ halt: { subject: 'kv-1', step: 'take-down' } });
    expect(scenario.world.effects.has('stop-service')).toBe(false);
  },
);

test('a repair reports no success before the data repair of its node', async () => {
  const { scenario, hands } = createRing('running');
  breakNode(scenario, 'kv-2', 'terminated');
  const end = await scenario.runOnce(await scenario.mustPlan('heal', '1'), hands);
  expect(end).toMatchObject({ halt: { subject: 'kv-2', step: 'prove' } });
});

test('a deferred data repair holds nothing', async () => {
  const { scenario, hands } = createRing('deferred');
  expect(await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands)).toMatchObject({
    outcome: 'done',
  });
});

test('a data repair does not delay a rollback', async () => {
  const { scenario, hands } = createRing('running');
  expect(await scenario.runOnce(await scenario.mustPlan('rollback', '2'), hands)).toMatchObject({
    outcome: 'done',
  });
});

test('a data repair does not delay an abort', async () => {
  const { scenario, hands } = createRing('running', hasStarted);
  const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    if (
      event.kind === 'recorded' &&
      event.entry.fact.kind === 'step-started' &&
      event.entry.fact.step === 'prove'
    )
      void scenario.ask('abort', 'it takes too long');
  });
  expect(end).toMatchObject({ kind: 'finished', outcome: 'aborted', left: [] });
});

test('a data repair does not delay the rebuild of a node, whose damage may be what it fails at', async () => {
  const { scenario, hands } = createRing('running', (one) => !hasStarted(one));
  const planned = await scenario.plan('heal', scenario.release('1'), { nodes: ['kv-3'], rebuild: true });
  expect(await scenario.runOnce(planned.kind === 'planned' ? planned.plan : null, hands)).toMatchObject({
    outcome: 'done',
  });
});
