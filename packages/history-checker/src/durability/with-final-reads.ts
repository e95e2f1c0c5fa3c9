import type { History, Operation } from '../history/operation.js';
import { byKey } from '../linearizability/by-key.js';
import type { FinalReads } from './final-reads.js';

/**
 * Appends one concurrent read per member and key to the end of the history. Checking the result also detects final values that contradict
 * the order established by earlier responses.
 */
export function withFinalReads(history: History, members: FinalReads): History {
  const after = history.operations.reduce((latest, { start, end }) => Math.max(latest, end ?? start), 0) + 1;
  const reads = byKey(history).flatMap(({ key }) =>
    [...members].map(([member, keys]): Operation => ({
      client: `final read of ${member}`,
      key,
      kind: 'read',
      start: after,
      end: after + 1,
      outcome: 'ok',
      returned: keys.get(key)?.value ?? null,
    })),
  );
  return { ...history, operations: [...history.operations, ...reads] };
}
