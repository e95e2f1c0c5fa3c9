import { aftermath, type Ended, type Faults, prng, Scenario } from '../simulator/index.js';
import type { SeededResult } from './seeded-upgrade.js';

/** How often a halted run is resumed. The injected faults cannot explain more halts than this. */
const resumes = 6;

/**
 * Runs one `replace-root-volume` upgrade with seeded faults: failing tasks and snapshots, images that mount nothing, throttling, lost
 * responses, up to two kills, and a temporarily lost member. Halts are resumed.
 */
export async function seededRoot(seed: number): Promise<SeededResult> {
  const random = prng(seed * 2_246_822_519);
  const chance = (share: number): boolean => random() < share;
  const nodes = chance(0.7) ? 3 : 5;
  const scenario = new Scenario({ seed, nodes, strategy: 'replace-root-volume' });
  const { world } = scenario;
  const plan = await scenario.mustPlan('upgrade', '2');
  for (const end of ['failed', 'failed-detached', 'mute'] as const)
    if (chance(0.2)) world.roots.ends.push(end);
  if (chance(0.2)) world.roots.badSnapshots = 1 + Math.floor(random() * 2);
  if (chance(0.3)) world.waitsForMount.add('ami-2');
  const noise = { throttle: chance(0.5) ? random() * 0.1 : 0, loseShare: chance(0.5) ? random() * 0.1 : 0 };
  const kill = (): Faults => {
    const touch = 1 + Math.floor(random() * 250);
    return chance(0.6) ? { ...noise, killAt: { touch, when: chance(0.5) ? 'before' : 'after' } } : noise;
  };
  if (chance(0.5)) {
    const victim = `kv-${String(1 + Math.floor(random() * nodes))}`;
    const [afterMs, forMs] = [random() * 60_000, random() * 40_000];
    world.time.in(afterMs, () => {
      world.lose(victim);
      world.time.in(forMs, () => world.mend(victim));
    });
  }
  let end: Ended = await scenario.runToEnd(plan, [kill(), kill(), noise]);
  for (let count = 0; count < resumes && end.kind === 'halted'; count += 1) {
    await scenario.ask('resume', 'the cause is mended');
    end = await scenario.runToEnd(plan, [noise]);
  }
  world.time.pass(120_000);
  return { seed, end: end.kind, wrong: aftermath(world, plan), journal: world.journal.lines };
}
