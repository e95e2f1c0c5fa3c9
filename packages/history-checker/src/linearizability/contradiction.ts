import type { Operation, Value } from '../history/operation.js';
import type { Call } from './call.js';

/** An operation that observed a value after it must have been overwritten. */
export interface Stale {
  readonly seen: Operation;
  readonly value: Value;
  /** The operation that proves a newer value existed before the stale operation (`seen`) began: that value's write, or a read of it. */
  readonly newer: Operation;
  readonly newerValue: Value;
}

/** The classification of a contradiction. The kinds are tried in this order; `no-order` is the fallback. */
export type Explanation =
  | { readonly kind: 'failed-write-seen'; readonly seen: Operation; readonly failed: Operation }
  | { readonly kind: 'value-from-nowhere'; readonly seen: Operation; readonly value: Value }
  | { readonly kind: 'value-before-written'; readonly seen: Operation; readonly writer: Operation }
  | { readonly kind: 'swapped-twice'; readonly first: Operation; readonly second: Operation }
  | (Stale & { readonly kind: 'stale-read' | 'stale-compare-and-set' | 'went-backwards' })
  | { readonly kind: 'split-view'; readonly one: Operation; readonly other: Operation }
  | { readonly kind: 'refused-though-equal'; readonly refused: Operation }
  | { readonly kind: 'no-order' };

/** The contradicting calls and the initial value, which are the input for classifying a violation. */
export interface Contradiction {
  readonly calls: readonly Call[];
  readonly initial: Value;
}
