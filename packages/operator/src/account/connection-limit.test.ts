import { defaultSettings, type Plan } from '@moult/rolling-upgrade/internal';
import { ringRules, Scenario, type Setup } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import {
  countPeakConnections,
  requireConnectionsForPlan,
  requireEnoughConnections,
} from './connection-limit.js';

const via = 'eice-0123456789abcdef0';
const inWaves = (maxUnavailable: number, launchAhead = defaultSettings.launchAhead): Partial<Setup> => ({
  rules: ringRules(),
  settings: { maxUnavailable, launchAhead },
});

async function planUpgrade(nodes: number, more: Partial<Setup> = {}): Promise<Plan> {
  return new Scenario({ seed: 1, nodes, ...more }).mustPlan('upgrade', '2');
}

test.each<[name: string, nodes: number, setup: Partial<Setup>, peak: number]>([
  ['one node at a time', 3, {}, 5],
  ['the strategy replace', 3, { strategy: 'replace' }, 3],
  ['waves of four', 12, inWaves(4), 20],
  ['waves that the zones limit to four', 12, inWaves(9), 20],
  ['waves of four without launching ahead', 12, inWaves(4, 'none'), 16],
])('the count for %s is the most instances that run at once', async (_, nodes, setup, peak) => {
  const scenario = new Scenario({ seed: 1, nodes, ...setup });
  const plan = await scenario.mustPlan('upgrade', '2');
  let most = 0;
  await scenario.runToEnd(plan, [], () => {
    const machines = [...scenario.world.cloud.machines.values()];
    most = Math.max(most, machines.filter(({ state }) => state === 'running' || state === 'pending').length);
  });
  expect([countPeakConnections(plan), most]).toEqual([peak, peak]);
});

test('an upgrade is refused only if its waves exceed the connections of an endpoint', async () => {
  const [fitting, large] = [await planUpgrade(12, inWaves(4)), await planUpgrade(15, inWaves(4))];
  expect(() => requireConnectionsForPlan(via, fitting)).not.toThrow();
  expect(() => requireConnectionsForPlan('ops@bastion', large)).not.toThrow();
  expect(() => requireConnectionsForPlan(via, large)).toThrow(/15 nodes need 2\d.*launchAhead/);
});

test('apply refuses an upgrade that does not fit, before it launches anything', async () => {
  const operator = new SimulatedOperator(19);
  operator.via = via;
  operator.edit({ version: '2' });
  const { exitCode, said } = await operator.run('apply');
  expect([exitCode, operator.scenario.world.cloud.machines.size], said).toEqual([4, 19]);
  expect(said).toContain('19 nodes need 21');
});

test('a repair or a rollback needs no room to launch ahead, nor for an unhealthy node', async () => {
  const plan = await planUpgrade(19);
  const unhealthy = plan.moves.slice(0, 2).map((move) => ({ ...move, place: 'unhealthy' as const }));
  const variants: readonly Partial<Plan>[] = [
    {},
    { intent: 'heal' },
    { intent: 'rollback' },
    { moves: unhealthy },
  ];
  expect(variants.map((one) => countPeakConnections({ ...plan, ...one }))).toEqual([21, 20, 20, 19]);
});

test('twenty nodes fit only if no spare connection is required', () => {
  expect(() => requireEnoughConnections(via, 20, 0)).not.toThrow();
  expect(() => requireEnoughConnections(via, 20)).toThrow('20 nodes need 21');
});
