import type { Result } from '../journal/effect.js';

/**
 * The outcome of a call. `again`: a transient failure without effect (no capacity, throttling). `unknown`: the response was lost, and
 * repeating the call will find out. `refused`: a permanent failure.
 */
export type Outcome =
  | { readonly kind: 'done'; readonly result: Result }
  | {
      readonly kind: 'again';
      readonly because: string;
      /** Set if a download, such as that of a snapshot, has received data since the last call. The step's deadline then restarts. */
      readonly isDownloading?: true;
    }
  | { readonly kind: 'unknown'; readonly because: string }
  | { readonly kind: 'refused'; readonly because: string };

/** A successful outcome with its result. */
export function done(result: Result = {}): Outcome {
  return { kind: 'done', result };
}
