import type { Stretch } from '@moult/report/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { turnOf } from '../benchmark/turn.js';

/**
 * The nodes during whose replacement the application had no write acknowledged. A node that the run did not replace is also listed, because
 * the test then has no evidence about it. Pure.
 */
export function nodesWithoutWrites(
  entries: readonly Entry[],
  nodes: readonly string[],
  pauses: readonly Stretch[],
): readonly string[] {
  return nodes.filter((node) => {
    const turn = turnOf(entries, node);
    return turn === null || pauses.some(({ from, to }) => from <= turn.from && to >= turn.to);
  });
}
