import { expect, test } from 'vitest';
import { Scenario } from '../simulator/index.js';

/** A cluster whose leader has a setting that blocks only its own repair. */
function createScenario() {
  const scenario = new Scenario({ seed: 3, nodes: 3, running: '2' });
  const leader = scenario.world.service.leader ?? '';
  const follower = leader === 'kv-1' ? 'kv-2' : 'kv-1';
  const setting = { node: leader, setting: 'archive_command', value: 'x', because: 'it fails' };
  scenario.world.service.unsafe = [{ ...setting, blocksRepairOf: [leader] }];
  const replace = (node: string) =>
    scenario.plan('heal', scenario.release('2'), { nodes: [node], rebuild: false });
  return { scenario, leader, follower, setting, replace };
}

const refused = { kind: 'refused', refusals: [{ kind: 'unsafe-setting' }] };

test('a setting that blocks the repair of one node lets another be replaced', async () => {
  const { scenario, follower, replace } = createScenario();
  const planned = await replace(follower);
  expect(planned).toMatchObject({ kind: 'planned', plan: { moves: [{ node: follower }] } });
  const ended = await scenario.runOnce(planned.kind === 'planned' ? planned.plan : null);
  expect(ended).toMatchObject({ outcome: 'done' });
});

test('such a setting still blocks the repair of its node, and every upgrade', async () => {
  const { scenario, leader, replace } = createScenario();
  expect(await replace(leader)).toMatchObject(refused);
  expect(await scenario.plan('upgrade', scenario.release('3'))).toMatchObject(refused);
});

test('any other unsafe setting blocks every repair of a running member', async () => {
  const { scenario, follower, setting, replace } = createScenario();
  scenario.world.service.unsafe = [setting];
  expect(await replace(follower)).toMatchObject(refused);
});
