import { isShort, weakestGroup } from '../model/groups.js';
import type { ReplicaGroup } from '../model/observation.js';
import type { Release } from '../model/release.js';
import type { Move } from './plan.js';

/**
 * Groups the node replacements into waves: unhealthy and new nodes and the canary one by one, then the rest of the canary's zone, then the
 * other zones. A wave covers one zone, has at most `maxUnavailable` nodes, and leaves every replica group enough members.
 */
export function inWaves(
  moves: readonly Move[],
  { nodes, settings }: Pick<Release, 'nodes' | 'settings'>,
  groups: readonly ReplicaGroup[],
): readonly Move[] {
  const zones = new Map(nodes.map(({ name, zone }) => [name, zone]));
  const alone = moves.filter(({ canary, place }) => canary || place !== 'replica');
  const byZone = Map.groupBy(moves, ({ node }) => zones.get(node) ?? '');
  const fits = (wave: readonly Move[], move: Move): boolean => {
    const isUp = (name: string): boolean => wave.every(({ node }) => node !== name);
    return wave.length < settings.maxUnavailable && !isShort(weakestGroup(groups, move.node, isUp));
  };
  const waves = alone.map((move) => [move]);
  for (const inZone of byZone.values()) {
    const ofZone: Move[][] = [];
    for (const move of inZone.filter((one) => !alone.includes(one))) {
      const wave = ofZone.find((one) => fits(one, move));
      if (wave === undefined) ofZone.push([move]);
      else wave.push(move);
    }
    waves.push(...ofZone);
  }
  return waves.flatMap((wave, at) => wave.map((move) => ({ ...move, wave: at + 1 })));
}
