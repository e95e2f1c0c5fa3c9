import { expect, test } from 'vitest';
import { nodeSite } from '../decide/site.js';
import { toleranceRestored } from '../decide/gates/whole-again.js';
import { handOver } from '../decide/steps/before.js';
import { Scenario, simRules } from '../simulator/index.js';
import { atStep, says, type Writable } from '../test-support/at-step.js';
import { wrongAfter } from '../test-support/story.js';

test('leadership is transferred only to an eligible member', async () => {
  const { plan, progress, observation } = await atStep('take-down');
  const [first, second] = ['kv-1', 'kv-2'];
  const move = plan.moves.find(({ place }) => place === 'leader');
  const handedTo = (barred: readonly string[]): unknown => {
    const seen = structuredClone(observation) as Writable<typeof observation>;
    for (const { name } of plan.nodes)
      says(seen, name, (answer) => (answer.mayLead = !barred.includes(name)));
    return move && handOver.act(nodeSite({ plan, progress, observation: seen }, move));
  };
  expect(handedTo([first])).toMatchObject({ kind: 'hand-over', to: second });
  expect(handedTo([second])).toMatchObject({ kind: 'hand-over', to: first });
  expect(handedTo([first, second])).toBeNull();
});

test('a member that the new image misconfigures halts an upgrade, but not a rollback', async () => {
  const { plan, progress, observation } = await atStep('prove');
  const [move] = plan.moves;
  if (move === undefined) throw new Error('no node is moved');
  const seen = structuredClone(observation) as Writable<typeof observation>;
  says(seen, move.node, (answer) => (answer.healthy = false));
  const judged = (intent: typeof plan.intent): unknown =>
    toleranceRestored(nodeSite({ plan: { ...plan, intent }, progress, observation: seen }, move));
  expect(judged('upgrade')).toMatchObject({ kind: 'not-yet' });
  const because = 'it sorts text in another order';
  seen.service.unsafe = [{ node: move.node, setting: 'locales', value: 'shop', because, by: 'image' }];
  expect(judged('upgrade')).toMatchObject({ kind: 'no', says: `${move.node}: ${because}` });
  expect(judged('rollback')).toMatchObject({ kind: 'not-yet' });
});

test('a service that relies on volume snapshots is upgraded without a snapshot of its own', async () => {
  const rules = simRules({ snapshot: 'volume' });
  const scenario = new Scenario({ seed: 2, nodes: 3, rules });
  scenario.world.service.snapshotCheck = 'there is none';
  const plan = await scenario.mustPlan('upgrade', '2');
  expect(await scenario.runOnce(plan)).toMatchObject({ kind: 'finished' });
  expect(wrongAfter({ scenario, plan })).toEqual([]);
  expect(scenario.world.effects.get('snapshot-volume')).toBe(3);
});
