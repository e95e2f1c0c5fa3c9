import type { Selection } from '@moult/rolling-upgrade/internal';
import { breakNode, Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { withStartChecks } from './check-starts.js';

/** Repairs a terminated node with a driver that refuses every start. */
async function repair(only: Selection) {
  const scenario = new Scenario({ seed: 5, nodes: 3 });
  breakNode(scenario, 'kv-2', 'terminated');
  const planned = await scenario.plan('heal', scenario.release('1'), only);
  return runRefusingStarts(scenario, planned);
}

async function runRefusingStarts(scenario: Scenario, planned: Awaited<ReturnType<Scenario['plan']>>) {
  if (planned.kind !== 'planned') throw new Error('the repair was not planned');
  const hands = scenario.hands();
  const checkStart = () => Promise.resolve({ kind: 'refused', because: 'it is stale' } as const);
  const ports = withStartChecks(
    { ...hands.ports, driver: { ...hands.ports.driver, checkStart } },
    planned.plan,
  );
  Object.defineProperty(hands, 'ports', { value: ports });
  return { scenario, hands, end: await scenario.runOnce(planned.plan, hands) };
}

test('a member that must not start gets neither its volume nor its address, and the run can be aborted', async () => {
  const { scenario, hands, end } = await repair({ nodes: ['kv-2'], rebuild: false });
  expect(end).toMatchObject({ kind: 'halted' });
  await scenario.ask('abort', 'it needs a rebuild');
  expect(await scenario.runOnce(null, hands)).toMatchObject({ outcome: 'aborted', left: ['kv-2'] });
  expect(
    ['attach-volume', 'move-address', 'start-service'].filter((kind) =>
      scenario.world.effects.has(kind as never),
    ),
  ).toEqual([]);
});

test('the rebuild of such a member is not refused', async () => {
  expect((await repair({ nodes: ['kv-2'], rebuild: true })).end).toMatchObject({ outcome: 'done' });
});

test('a restart does not start such a member either', async () => {
  const scenario = new Scenario({ seed: 5, nodes: 3, strategy: 'restart' });
  breakNode(scenario, 'kv-2', 'service-stopped');
  const planned = await scenario.plan('restart', scenario.release('1'), { nodes: ['kv-2'], rebuild: false });
  expect((await runRefusingStarts(scenario, planned)).end).toMatchObject({ kind: 'halted' });
  expect(scenario.world.service.isUp('kv-2')).toBe(false);
});
