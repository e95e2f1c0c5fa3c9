import { expect, test } from 'vitest';
import type { StrategyName } from '../model/release.js';
import { aftermath } from '../simulator/index.js';
import { story } from './story.js';
import { selectStride } from './sweeps.js';

/** How long the member stays down: long enough to be noticed, and shorter than any deadline. */
const awayMs = 30_000;

/** Which member failures a test injects: at every `every`th I/O call of an upgrade, it tries either each member or just one, in rotation. */
export interface Losses {
  readonly every: number;
  readonly of: 'each member' | 'the next in turn';
}

/** Declares the test of one strategy and size: another member is lost while a node is being replaced. */
export function memberLost(strategy: StrategyName, nodes: 3 | 5, { every, of }: Losses): void {
  const members = Array.from({ length: nodes }, (_, at) => `kv-${String(at + 1)}`);
  const what = `another of ${String(nodes)} members is lost at any point of a ${strategy}`;
  test(`when ${what}, no further node is touched until it is back`, { timeout: 120_000 }, async () => {
    const setup = { seed: 3, nodes, strategy };
    const quiet = await story('upgrade', setup);
    const counting = quiet.scenario.hands();
    await quiet.scenario.runOnce(quiet.plan, counting);
    let samples = 0;
    let runs = 0;
    for (let touch = 1; touch <= counting.touches; touch += selectStride(every)) {
      const inTurn = members.filter((_, at) => at === runs % nodes);
      for (const victim of of === 'each member' ? members : inTurn) {
        const { scenario, plan } = await story('upgrade', setup);
        const hands = scenario.hands();
        const { world } = scenario;
        let lostAt = 0;
        let over = false;
        world.time.everyTick(() => {
          if (!over && lostAt === 0 && hands.touches >= touch) {
            lostAt = world.time.now;
            world.lose(victim);
          }
          if (lostAt !== 0 && world.time.now === lostAt + awayMs) world.mend(victim);
        });
        const end = await scenario.runOnce(plan, hands);
        over = true;
        world.mend(victim);
        const found = {
          touch,
          victim,
          end: end.kind === 'halted' ? end.halt : end.kind,
          wrong: aftermath(world, plan),
        };
        expect(found).toEqual({ touch, victim, end: 'finished', wrong: [] });
        samples += world.sampler.samples * nodes;
        runs += 1;
      }
    }
    console.log(
      `${what}: ${String(runs)} runs, ${String(samples)} samples of members, quorum never broken by us`,
    );
  });
}
