import { expect, test } from 'vitest';
import { Scenario, simRules } from '../simulator/index.js';
import type { Intent } from './plan.js';
import { planUpgrade } from './plan-upgrade.js';
import { describeRefusal } from './refusal.js';

async function refusals(intent: Intent, minutes: number): Promise<readonly string[]> {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: '1' });
  scenario.world.time.pass(10_000);
  const seen = await scenario.observe();
  const catchUp = {
    node: 'kv-2',
    setting: 'log window',
    windowMs: minutes * 60_000,
    remedy: 'Enlarge the log',
  };
  const observation = { ...seen, service: { ...seen.service, catchUp } };
  const release = scenario.release(intent === 'upgrade' ? '2' : '1');
  const planned = planUpgrade({ intent, release, observation, rules: simRules() });
  return planned.kind === 'refused' ? planned.refusals.map(describeRefusal) : [];
}

test('an upgrade is refused if a member could be out for longer than the catch-up window', async () => {
  expect(await refusals('upgrade', 42)).toEqual([
    expect.stringMatching(/^kv-2: log window = 42 min.* 43 min.*Enlarge the log/),
  ]);
  expect(await refusals('upgrade', 43)).toEqual([]);
});

test('a short catch-up window blocks neither a repair nor a rollback', async () => {
  expect(await refusals('heal', 1)).toEqual([]);
  expect(await refusals('rollback', 1)).toEqual([]);
});

test('a window that only warns leaves the plan possible', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const seen = await scenario.observe();
  const catchUp = {
    node: 'kv-1',
    setting: 'retention',
    windowMs: 1,
    remedy: 'Raise it',
    warnsOnly: true,
  } as const;
  const observation = { ...seen, service: { ...seen.service, catchUp } };
  expect(
    planUpgrade({ intent: 'upgrade', release: scenario.release('2'), observation, rules: scenario.rules }),
  ).toMatchObject({
    plan: { cautions: [expect.stringContaining('retention')] },
  });
});
