import { expect, test } from 'vitest';
import { aftermath, Scenario } from '../simulator/index.js';

test('an unhealthy leader is replaced first, as its plan says', async () => {
  const scenario = new Scenario({ seed: 3, nodes: 3 });
  const { world } = scenario;
  const { service } = world;
  const observe = service.look.bind(service);
  const isOld = () =>
    !world.cloud.look([]).instances.some((one) => one.node === 'kv-3' && one.image === 'ami-2');
  service.look = (nodes) => {
    const seen = observe(nodes);
    const members = seen.members.map((member) =>
      member.node === 'kv-3' && member.answer.kind === 'answered' && isOld()
        ? { ...member, answer: { ...member.answer, healthy: false } }
        : member,
    );
    return { ...seen, members };
  };
  const plan = await scenario.mustPlan('upgrade', '2');
  expect(service.leader).toBe('kv-3');
  expect(plan.moves[0]).toMatchObject({ node: 'kv-3', place: 'unhealthy' });

  expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect(aftermath(world, plan)).toEqual([]);
});
