import type { Observation } from '../model/observation.js';
import type { StrategyName } from '../model/release.js';
import type { UnsafeSetting } from '../model/unsafe-setting.js';
import type { Intent } from './plan.js';

/** The part of a plan that decides which unsafe settings block it. */
interface Change {
  readonly intent: Intent;
  readonly strategy: StrategyName;
  readonly moves: readonly { readonly node: string }[];
}

/**
 * The unsafe settings that block a plan. Those that come from the image do not block a rollback, which removes them, and some block only
 * the repair of certain nodes. Pure.
 */
export function unsafeFor(
  { intent, strategy, moves }: Change,
  { service }: Observation,
): readonly UnsafeSetting[] {
  return service.unsafe.filter(({ by, blocksRepairOf, endangers }) => {
    if (strategy === 'restart' && endangers === 'replacement') return false;
    if (strategy === 'group' && endangers === 'return') return false;
    if (intent === 'rollback') return by !== 'image';
    if (intent !== 'heal' || blocksRepairOf === undefined) return true;
    return moves.some(({ node }) => blocksRepairOf.includes(node));
  });
}
