import { expect, test } from 'vitest';
import { defaultSettings, settingsSchema } from '../model/settings.js';
import { Scenario } from '../simulator/index.js';
import { wrongAfter } from '../test-support/story.js';

/** Upgrades a cluster from 250 ms away, where every observation takes `observationMs`. */
async function upgradeFromAfar(observationMs: number) {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const { eyes } = hands.ports;
  const guests = eyes.guests.bind(eyes);
  eyes.roundTripMs = () => 250;
  eyes.guests = (ids) => {
    scenario.world.time.pass(observationMs);
    return guests(ids);
  };
  return { scenario, plan, end: await scenario.runOnce(plan, hands) };
}

test('a distant runner acts on observations that are older than freshMs by their round trips', async () => {
  const { end, ...story } = await upgradeFromAfar(10_000);
  expect(end).toMatchObject({ kind: 'finished' });
  expect(wrongAfter(story)).toEqual([]);
});

test('a distant runner never acts on an observation that is older than its round trips explain', async () => {
  const { end, scenario } = await upgradeFromAfar(11_001);
  expect([...scenario.world.effects]).toEqual([]);
  expect(end).toMatchObject({ kind: 'halted' });
  expect(JSON.stringify(end)).toContain('freshMs');
});

test.each([
  ['receives data is awaited beyond the deadline', { isDownloading: true } as const, { kind: 'finished' }],
  ['receives nothing halts the run', {}, { kind: 'halted', halt: { step: 'save-snapshot' } }],
])('a snapshot download that %s', async (_, progress, end) => {
  const scenario = new Scenario({ seed: 2, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const save = driver.saveSnapshot.bind(driver);
  let calls = 0;
  driver.saveSnapshot = (...asked) => {
    calls += 1;
    if (calls > 60) return save(...asked);
    scenario.world.time.pass(15_000);
    return Promise.resolve({ kind: 'again', because: 'downloading', ...progress });
  };
  expect(await scenario.runOnce(plan, hands)).toMatchObject(end);
});

test('memberMs is absent from the settings unless it is set, so that plan hashes do not change', () => {
  expect(settingsSchema.parse({})).toStrictEqual(defaultSettings);
  expect(Object.keys(defaultSettings)).not.toContain('memberMs');
  expect(settingsSchema.parse({ memberMs: 4_000, freshMs: 8_000 }).memberMs).toBe(4_000);
  expect(() => settingsSchema.parse({ memberMs: 4_000 })).toThrow('freshMs must be at least twice memberMs');
});

test('a leadership transfer is awaited beyond its deadline while the next leader downloads its log', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const hands = scenario.hands();
  const { driver } = hands.ports;
  const transfer = driver.transferLeadership.bind(driver);
  let calls = 0;
  driver.transferLeadership = (...asked) => {
    calls += 1;
    if (calls > 60) return transfer(...asked);
    scenario.world.time.pass(15_000);
    return Promise.resolve({ kind: 'again', because: 'it is downloading', isDownloading: true });
  };
  expect(await scenario.runOnce(plan, hands)).toMatchObject({ kind: 'finished' });
});
