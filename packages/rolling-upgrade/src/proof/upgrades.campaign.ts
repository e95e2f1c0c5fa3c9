import { expect, test } from 'vitest';
import { defaultSettings } from '../model/settings.js';
import { spanText } from '../model/time-text.js';
import { aftermath, ec2, Scenario } from '../simulator/index.js';
import { ringOf } from '../test-support/ring.js';
import { costPerNode } from '../test-support/per-node.js';
import { seededUpgrade } from '../test-support/seeded-upgrade.js';

/** The time budget of the 10 000 upgrades: one hour. */
const timeout = 3_600_000;

/** `COUNT=n` runs fewer seeds, and `SEED=n` repeats one. */
const { SEED: only, COUNT: count = '10000' } = process.env;

test('10 000 seeded upgrades finish correctly', { timeout }, async () => {
  const seeds =
    only === undefined ? Array.from({ length: Number(count) }, (_, at) => at + 1) : [Number(only)];
  expect(seeds.length).toBeGreaterThan(0);
  const began = performance.now();
  const cpu = process.cpuUsage();
  for (const seed of seeds) {
    const { end, wrong } = await seededUpgrade(seed);
    expect({ seed, end, wrong }, `repeat with SEED=${String(seed)}`).toEqual({
      seed,
      end: 'finished',
      wrong: [],
    });
  }
  const seconds = (performance.now() - began) / 1_000;
  const { user, system } = process.cpuUsage(cpu);
  const worked = (user + system) / 1_000_000;
  // Also print the CPU time, because wall-clock time depends on the host's other load.
  console.log(
    `${String(seeds.length)} upgrades in ${seconds.toFixed(0)} s, ${worked.toFixed(0)} s of processor time: ` +
      `${((seeds.length / worked) * 3_600).toFixed(0)} per hour of one core`,
  );
});

test('effects and journal bytes per node stay within 10 % from 3 to 501 nodes', { timeout }, async () => {
  const costs = [];
  for (const nodes of [3, 5, 7, 51, 501]) costs.push(await costPerNode(nodes, 2_000));
  for (const cost of costs) console.log(cost.text);
  expect(costs.flatMap((cost) => cost.wrong)).toEqual([]);
  for (const what of ['effects', 'bytes'] as const) {
    const values = costs.map((cost) => cost[what]);
    expect(Math.max(...values) / Math.min(...values), what).toBeLessThan(1.1);
  }
});

test('99 nodes in three zones take 4 waves instead of 99 turns', { timeout }, async () => {
  const turns = [];
  for (const maxUnavailable of [1, 33]) {
    const settings = { ...defaultSettings, maxUnavailable };
    const scenario = new Scenario({ ...ringOf(99), profile: ec2, settings });
    const plan = await scenario.mustPlan('upgrade', '2');
    const began = scenario.world.time.now;
    expect(await scenario.runToEnd(plan)).toMatchObject({ kind: 'finished', outcome: 'done' });
    console.log(
      `maxUnavailable ${maxUnavailable}: ${spanText(scenario.world.time.now - began)} of simulated time`,
    );
    expect(aftermath(scenario.world, plan)).toEqual([]);
    turns.push(plan.moves.at(-1)?.wave ?? plan.moves.length);
  }
  expect(turns).toEqual([99, 4]);
});
