import { expect, test } from 'vitest';
import type { Fact } from '../journal/fact.js';
import { Scenario } from '../simulator/scenario.js';

/** Runs a plan, and lists the launches, the stops and the starts of the bake times. */
async function listOrder(scenario: Scenario): Promise<readonly string[]> {
  const order: string[] = [];
  const isListed = (fact: Fact & { step: string }) =>
    fact.kind === 'effect-done'
      ? ['launch', 'take-down'].includes(fact.step)
      : fact.kind === 'step-started' && fact.step === 'prove';
  const end = await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), scenario.hands(), (event) => {
    if (event.kind !== 'recorded' || !('subject' in event.entry.fact)) return;
    const { fact } = event.entry;
    if (isListed(fact)) order.push(`${fact.step} ${fact.subject}`);
  });
  expect(end).toMatchObject({ kind: 'finished', outcome: 'done' });
  return order;
}

test('an upgrade launches each next instance before it stops the current member', async () => {
  expect(await listOrder(new Scenario({ seed: 2, nodes: 3 }))).toEqual([
    'launch kv-1',
    'launch kv-2',
    'take-down kv-1',
    'prove kv-1',
    'launch kv-3',
    'take-down kv-2',
    'prove kv-2',
    'take-down kv-3',
    'prove kv-3',
  ]);
});

test('an unhealthy member gets its instance and its volume before the next instance is launched', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const { cloud } = scenario.world;
  for (const machine of cloud.machines.values()) if (machine.node === 'kv-1') cloud.end(machine);
  scenario.world.time.pass(60_000);
  const order = await listOrder(scenario);
  expect(order.indexOf('prove kv-1')).toBeLessThan(order.findIndex((one) => /^launch kv-[23]/.test(one)));
});

test('while a member is stopped, no instance of a later node is queried', async () => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const queried = new Set<string | undefined>();
  let isStopped = false;
  const hands = scenario.hands();
  const { eyes } = hands.ports;
  const query = eyes.guests.bind(eyes);
  eyes.guests = (instances) => {
    if (isStopped) for (const id of instances) queried.add(scenario.world.cloud.machines.get(id)?.node);
    return query(instances);
  };
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    if (event.kind !== 'recorded' || !('subject' in event.entry.fact)) return;
    const { subject, step } = event.entry.fact;
    if (subject === 'kv-1' && step === 'detach-volume') isStopped = true;
    if (step === 'prove') isStopped = false;
  });
  expect([...queried]).toEqual(['kv-1']);
});

/** Upgrades a cluster in an account that has room for one extra instance. Returns how long that took (ms). */
async function upgradeWithinQuota(canaryBakeMs: number): Promise<number> {
  const scenario = new Scenario({ seed: 2, nodes: 3, settings: { canaryBakeMs, pollMs: 1_000 } });
  const plan = await scenario.mustPlan('upgrade', '2');
  const { world } = scenario;
  const carryOut = world.carryOut.bind(world);
  let extra = 0;
  world.carryOut = (effect, call) => {
    if (effect.kind === 'launch' && extra > 0) return { kind: 'again', because: 'VcpuLimitExceeded' };
    if (effect.kind === 'launch') extra += 1;
    if (effect.kind === 'terminate') extra -= 1;
    return carryOut(effect, call);
  };
  const from = world.time.now;
  expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  return world.time.now - from;
}

test('a refused launch does not hold up the current node', async () => {
  expect(await upgradeWithinQuota(10_000)).toBeLessThan(120_000);
});

test('a launch that was refused for longer than its deadline is repeated at its own turn', async () => {
  expect(await upgradeWithinQuota(700_000)).toBeGreaterThan(700_000);
});
