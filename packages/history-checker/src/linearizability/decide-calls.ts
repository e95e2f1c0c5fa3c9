import type { Value } from '../history/operation.js';
import type { Call } from './call.js';
import type { Limits } from './limits.js';
import { type Found, search } from './search.js';
import { settle } from './settle.js';

/** Decides whether the operations on one key are linearizable. */
export type Decide = (calls: readonly Call[]) => Found['kind'];

/**
 * Decides whether one key's operations are linearizable. Unknown outcomes that the history implies are resolved first, and the returned
 * order refers to the resolved list.
 */
export function decideCalls(calls: readonly Call[], initial: Value, limits: Limits): Found {
  return search(settle(calls, initial), initial, limits);
}
