import { isAcknowledgedWrite, type Operation, type Value } from '../history/operation.js';
import type { KeyHistory } from '../linearizability/by-key.js';

/** The operations that may have written a value. An empty `writers` list means that it is the key's initial value. */
export type Origin =
  | { readonly kind: 'writers'; readonly writers: readonly Operation[] }
  | { readonly kind: 'nobody'; readonly failed: Operation | undefined };

/** Finds the operations that may have written a member's final value. */
export function originOf({ operations, initial }: KeyHistory, value: Value): Origin {
  const named = operations.filter((operation) => operation.kind !== 'read' && operation.value === value);
  const writers = named.filter(
    (operation) => operation.outcome === 'unknown' || isAcknowledgedWrite(operation),
  );
  if (writers.length > 0 || value === initial) return { kind: 'writers', writers };
  return { kind: 'nobody', failed: named.find(({ outcome }) => outcome === 'failed') };
}
