import { expect, test } from 'vitest';
import type { StrategyName } from '../model/release.js';
import type { Setup } from '../simulator/index.js';
import { type Kind, story, wrongAfter } from './story.js';
import { selectSeeds, selectStride } from './sweeps.js';

const kinds: readonly Kind[] = ['create', 'upgrade', 'rollback'];

/** The I/O calls at which the runner is killed: number `first`, and every `every`th after it. */
export interface Points {
  readonly first: number;
  readonly every: number;
}

/** The points are shared among several tests, so that a test's timeout detects a hang and not a slow host. */
const parts = [1, 2, 3, 4];

/** Kills at every I/O call. */
const everyPoint: Points = { first: 1, every: 1 };

/**
 * Declares the crash matrix of one strategy and cluster size: the runner is killed before and after every chosen I/O call, and then run
 * again. Each matrix has its own test file, so that they run in parallel.
 */
export function crashMatrix(
  strategy: StrategyName,
  nodes: number,
  points: Points = everyPoint,
  more: Partial<Setup> = {},
): void {
  const which = points.every === 1 ? 'every touch' : 'touches';
  for (const kind of strategy === 'restart' ? (['restart'] as const) : kinds) {
    // A new node has no root volume to replace.
    if (strategy === 'replace-root-volume' && kind === 'create') continue;
    // A group's run only upgrades.
    if (strategy === 'group' && kind !== 'upgrade') continue;
    const what = `${kind} of ${String(nodes)} nodes by ${[strategy, ...Object.keys(more.inPlace ?? {})].join(' with ')}`;
    test.each(selectSeeds(parts))(
      `${what} survives a kill before and after ${which} of the world, part %i`,
      { timeout: 120_000 },
      async (part) => {
        const share = { first: points.first + (part - 1) * points.every, every: points.every * parts.length };
        const kills = await killAt(share, kind, { seed: 7, nodes, strategy, ...more });
        console.log(`${what}: ${String(kills)} kills, all resumed`);
        expect(kills).toBeGreaterThan(0);
      },
    );
  }
}

async function killAt(points: Points, kind: Kind, setup: Parameters<typeof story>[1]): Promise<number> {
  const quiet = await story(kind, setup);
  const hands = quiet.scenario.hands();
  expect(await quiet.scenario.runOnce(quiet.plan, hands)).toMatchObject({
    kind: 'finished',
    outcome: 'done',
  });
  expect(wrongAfter(quiet)).toEqual([]);
  let kills = 0;
  for (let touch = points.first; touch <= hands.touches; touch += selectStride(points.every)) {
    for (const when of ['before', 'after'] as const) {
      const one = await story(kind, setup);
      const last = await one.scenario.runToEnd(one.plan, [{ killAt: { touch, when } }]);
      const found = { touch, when, last: last.kind, wrong: wrongAfter(one) };
      expect(found).toEqual({ touch, when, last: 'finished', wrong: [] });
      kills += 1;
    }
  }
  return kills;
}
