import type { ClusterSession } from '@moult/operator/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';

/** Runs a query that may fail; null if it did. */
type Ask = <Value>(what: string, ask: () => Promise<Value>) => Promise<Value | null>;

/**
 * Wraps the queries that follow the upgrade, so that a failed one is printed and yields null instead of discarding the other results.
 * Rejects only after an interrupt.
 */
export function wrapOptionalQueries(
  { interrupts }: Pick<ClusterSession, 'interrupts'>,
  say: (line: string) => void,
): Ask {
  return async (what, ask) => {
    try {
      return await ask();
    } catch (error) {
      interrupts.first.throwIfAborted();
      say(`could not check ${what}: ${errorMessage(error)}`);
      return null;
    }
  };
}
