import type { Operation, Value } from '../history/operation.js';

/**
 * The effect of an operation on the register at its linearization point. `differ` is a compare-and-set whose comparison failed: the
 * register held another value.
 */
export type Effect =
  | { readonly kind: 'observe'; readonly value: Value }
  | { readonly kind: 'differ'; readonly value: Value }
  | { readonly kind: 'set'; readonly value: Value }
  | { readonly kind: 'swap'; readonly expected: Value; readonly value: Value };

/** An operation as the linearizability search models it: an effect on the key at some instant between `start` and `end`. */
export interface Call {
  readonly operation: Operation;
  readonly effect: Effect;
  readonly start: number;
  /** `Infinity` for an open call (unknown outcome), which may take effect at any instant after `start`, or never. */
  readonly end: number;
}

/** Converts one key's operations to calls. Failed operations and unanswered reads are dropped, because they do not constrain the order. */
export function callsOf(operations: readonly Operation[]): Call[] {
  return operations.flatMap((operation) => {
    const effect = effectOf(operation);
    if (effect === undefined) return [];
    const end = operation.outcome === 'ok' ? operation.end : Infinity;
    return [{ operation, effect, start: operation.start, end }];
  });
}

function effectOf(operation: Operation): Effect | undefined {
  if (operation.outcome === 'failed') return undefined;
  switch (operation.kind) {
    case 'read':
      return operation.outcome === 'ok' ? { kind: 'observe', value: operation.returned } : undefined;
    case 'write':
      return { kind: 'set', value: operation.value };
    case 'compare-and-set': {
      const { expected, value } = operation;
      if (operation.outcome === 'ok' && !operation.returned) return { kind: 'differ', value: expected };
      // A compare-and-set with an unknown outcome is modelled as a successful one that may never happen, which also covers a failed
      // comparison.
      return { kind: 'swap', expected, value };
    }
  }
}

/** The value that a call writes; `undefined` for a read-only call. */
export function writtenBy({ effect }: Call): Value | undefined {
  return effect.kind === 'set' || effect.kind === 'swap' ? effect.value : undefined;
}

/** The value that the register must hold when the call takes effect; `undefined` when it does not matter. */
export function neededBy({ effect }: Call): Value | undefined {
  if (effect.kind === 'observe') return effect.value;
  return effect.kind === 'swap' ? effect.expected : undefined;
}

/** Whether the call's outcome is unknown, so that it may still take effect after all other calls. */
export function isOpen({ end }: Call): boolean {
  return end === Infinity;
}

/** Whether `a` finished before `b` began. Equal timestamps count as overlapping, because clocks are coarse. */
export function precedes(a: Call, b: Call): boolean {
  return a.end < b.start;
}
