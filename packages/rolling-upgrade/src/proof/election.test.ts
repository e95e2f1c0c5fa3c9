import { expect, test } from 'vitest';
import { Scenario, simRules } from '../simulator/index.js';
import { notLeader } from '../decide/gates/safety.js';
import { nodeSite } from '../decide/site.js';
import { strategyNames } from '../model/release.js';
import type { StepName } from '../model/step-name.js';
import { atStep, says, type Writable } from '../test-support/at-step.js';
import { wrongAfter } from '../test-support/story.js';

/** A service that cannot transfer leadership (Consul before 1.15), so stopping its leader causes one election. */
const rules = simRules({ leadership: 'election' });

const stops = {
  swap: 'stop-service',
  replace: 'stop-instance',
  'replace-root-volume': 'stop-service',
  restart: 'stop-units',
  group: 'enter-standby',
};

for (const strategy of strategyNames) {
  test(`a service that cannot transfer leadership is upgraded by ${strategy} with its leader last and one election`, async () => {
    const reboot = strategy === 'restart' && ({ inPlace: { reboot: true } } as const);
    const scenario = new Scenario({ seed: 6, nodes: 3, strategy, rules, ...reboot });
    const { service, sampler } = scenario.world;
    const plan = await (strategy === 'restart'
      ? scenario.mustPlan('restart', '1')
      : scenario.mustPlan('upgrade', '2'));
    const led = service.leader;
    const [termBefore, samplesBefore] = [service.term, sampler.samples];
    const down: { readonly node: string; readonly leader: string | null; readonly term: number }[] = [];
    await scenario.runOnce(plan, scenario.hands(), (event) => {
      if (event.kind === 'answered' && event.effect.kind === stops[strategy])
        down.push({ node: event.subject, leader: service.leader, term: service.term });
    });
    expect(down).toMatchObject([
      { node: 'kv-1', leader: led, term: termBefore },
      { node: 'kv-2', leader: led, term: termBefore },
      { node: led, term: termBefore },
    ]);
    expect(service.term - termBefore).toBe(1);
    expect(service.leader).not.toBe(led);
    // Make sure that the quorum was sampled throughout the upgrade, so that the next assertion would report any loss of it.
    expect(sampler.samples - samplesBefore).toBeGreaterThan(60);
    expect(wrongAfter({ scenario, plan })).toEqual([]);
    expect(scenario.world.effects.get('hand-over')).toBeUndefined();
  });
}

test('a leader that cannot transfer leadership is not stopped while other nodes remain', async () => {
  const { plan, progress, observation } = await atStep('take-down', { rules });
  const seen = structuredClone(observation) as Writable<typeof observation>;
  for (const { name } of plan.nodes) says(seen, name, (answer) => (answer.leader = 'kv-1'));
  const [move] = plan.moves;
  expect(move && notLeader(nodeSite({ plan, progress, observation: seen }, move))).toMatchObject({
    kind: 'not-yet',
    on: 'not-leader',
    evidence: { left: 2 },
  });
});

/** Moves leadership to kv-2 once this step of kv-2 has passed. */
async function leadershipComes(after: StepName): Promise<readonly string[]> {
  const scenario = new Scenario({ seed: 6, nodes: 3, rules });
  const plan = await scenario.mustPlan('upgrade', '2');
  const order: string[] = [];
  const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
    if (event.kind !== 'recorded' || event.entry.fact.kind !== 'step-passed') return;
    const { subject, step } = event.entry.fact;
    if (subject === 'kv-2' && step === after) scenario.world.service.transfer('kv-3', 'kv-2');
    if (step === 'take-down') order.push(subject);
  });
  expect(end).toMatchObject({ kind: 'finished' });
  expect(wrongAfter({ scenario, plan })).toEqual([]);
  return order;
}

test('a node that becomes leader before its turn lets the others go first', async () => {
  expect(await leadershipComes('test-replacement')).toEqual(['kv-1', 'kv-3', 'kv-2']);
});

test('a node that becomes leader after its take-down was intended is still stopped, which avoids a deadlock', async () => {
  expect(await leadershipComes('save-snapshot')).toEqual(['kv-1', 'kv-2', 'kv-3']);
});
