import { describe, expect, test } from 'vitest';
import { gather } from '../perform/gather.js';
import { planUpgrade } from '../plan/plan-upgrade.js';
import { Scenario } from '../simulator/index.js';

/** The expected plan: the second and third nodes rejoin the cluster, and the first node is skipped. */
const withoutFirst = {
  kind: 'planned',
  plan: { restart: 'members', excused: ['kv-1'], moves: [{ node: 'kv-2' }, { node: 'kv-3' }] },
};

describe('a cluster without instances', () => {
  test('a destroyed cluster is re-created on its data, without bootstrapping a new one', async () => {
    const scenario = new Scenario({ seed: 2, nodes: 3 });
    const { cloud, service } = scenario.world;
    const voters = service.voters;
    for (const machine of cloud.machines.values()) cloud.end(machine);
    scenario.world.time.pass(60_000);
    const plan = await scenario.mustPlan('create', '1');
    expect(plan).toMatchObject({ forms: 'yes', moves: [{ change: 'return' }, {}, {}] });
    expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
    // Autopilot may have removed and re-added the last member to start, so the order is irrelevant.
    expect([...service.voters].sort()).toEqual([...voters].sort());
    expect(service.upVoters()).toHaveLength(3);
  });

  test('a node whose instance is running is left alone', async () => {
    const scenario = new Scenario({ seed: 2, nodes: 3 });
    const { cloud } = scenario.world;
    const [first, ...others] = cloud.machines.values();
    for (const machine of others) cloud.end(machine);
    if (first !== undefined) first.lost = true;
    scenario.world.time.pass(60_000);
    expect(await scenario.plan('create', scenario.release('1'))).toMatchObject(withoutFirst);
  });

  test('a node whose volume has no data is left alone', async () => {
    const scenario = new Scenario({ seed: 2, nodes: 3 });
    const { cloud } = scenario.world;
    for (const machine of cloud.machines.values()) cloud.end(machine);
    scenario.world.time.pass(60_000);
    const hands = scenario.hands();
    const observation = await gather(hands.ports, scenario.release('1'));
    const volumes = observation.cloud.volumes.map((one, at) =>
      at === 0 ? { ...one, history: 'blank' as const } : one,
    );
    const seen = { ...observation, cloud: { ...observation.cloud, volumes } };
    const release = scenario.release('1');
    const planned = planUpgrade({ intent: 'create', release, observation: seen, rules: scenario.rules });
    expect(planned).toMatchObject(withoutFirst);
  });
});
