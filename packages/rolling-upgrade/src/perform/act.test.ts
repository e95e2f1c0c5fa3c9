import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';

test.each([
  ['upgrade', '2', undefined],
  ['heal', '1', true],
] as const)(
  'only a repair marks its transfer of leadership as urgent: %s',
  async (intent, version, isUrgent) => {
    const scenario = new Scenario({ seed: 2, nodes: 3 });
    const leader = scenario.world.service.leader ?? '';
    const only = intent === 'heal' ? { nodes: [leader], rebuild: false } : undefined;
    const planned = await scenario.plan(intent, scenario.release(version), only);
    if (planned.kind !== 'planned') throw new Error(JSON.stringify(planned));
    const hands = scenario.hands();
    const { driver } = hands.ports;
    const transfer = driver.transferLeadership.bind(driver);
    const marks = new Set<true | undefined>();
    driver.transferLeadership = (from, to, call) => {
      marks.add(call.isUrgent);
      return transfer(from, to, call);
    };
    await scenario.runOnce(planned.plan, hands);
    expect([...marks]).toEqual([isUrgent]);
  },
);
