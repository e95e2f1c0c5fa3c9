import { expect, test } from 'vitest';
import type { Lease } from '../journal/lease.js';
import { race, races } from '../test-support/race.js';
import { story, wrongAfter } from '../test-support/story.js';
import { listSeeds, selectStride } from '../test-support/sweeps.js';

races(150);
races(60, ['replace-root-volume']);

for (const where of ['before-check', 'before-call'] as const) {
  test(
    `a runner frozen ${where} at any effect and revived after another finished changes nothing`,
    { timeout: 60_000 },
    async () => {
      const setup = { seed: 9, nodes: 3 };
      const quiet = await story('upgrade', setup);
      await quiet.scenario.runOnce(quiet.plan);
      const total = [...quiet.scenario.world.effects.values()].reduce((sum, count) => sum + count, 0);
      for (let effect = 1; effect <= total; effect += selectStride(1)) {
        const one = await story('upgrade', setup);
        const kinds = await race(one, effect, { faults: { freezeAt: { effect, where } }, laterMs: 2_000 });
        expect({ effect, kinds: [...kinds].sort(), wrong: wrongAfter(one) }).toEqual({
          effect,
          wrong: [],
          kinds: ['finished', 'overtaken'],
        });
      }
      console.log(
        `frozen ${where}: ${String(total)} effects, world unchanged by the revived runner each time`,
      );
    },
  );
}

test(
  'even with a lease that admits every runner, the journal lets only the last to attach continue',
  { timeout: 60_000 },
  async () => {
    for (const seed of listSeeds(0, 100)) {
      const one = await story('upgrade', { seed, nodes: 3 });
      let epoch = 0;
      const generous = (): Lease => ({
        acquire: (holder, ms) =>
          Promise.resolve({ kind: 'held', held: { holder, epoch: (epoch += 1), until: Infinity * ms } }),
        renew: (held) => Promise.resolve({ kind: 'held', held }),
        check: (held) => Promise.resolve({ kind: 'held', held }),
        release: () => Promise.resolve(),
      });
      const kinds = await race(one, seed, { faults: {}, lease: generous });
      expect({ seed, kinds: [...kinds].sort(), wrong: wrongAfter(one) }).toEqual({
        seed,
        kinds: ['finished', 'overtaken'],
        wrong: [],
      });
    }
  },
);
