import type { Outcome } from '@moult/rolling-upgrade/internal';
import { MemberRefused, MemberUnreadable, reasonOf } from '../ask/errors.js';

/** Thrown instead of sending a request after the run's lease has expired, because another runner may have taken over. */
export const leaseEnded: Error = new Error('the lease expired before this could be sent');

/**
 * Converts the error of a request that changes the cluster into an `Outcome`, which is `unknown` if the member did not respond. `passes`
 * identifies transient refusals, such as those during an election; other refusals are final.
 */
export function outcomeOfError(error: unknown, passes: (refused: MemberRefused) => boolean): Outcome {
  if (error === leaseEnded) return { kind: 'again', because: leaseEnded.message };
  const because =
    error instanceof Error && error.name === 'TimeoutError' ? 'it took too long' : reasonOf(error);
  if (error instanceof MemberRefused) return { kind: passes(error) ? 'again' : 'refused', because };
  if (error instanceof MemberUnreadable) return { kind: 'refused', because };
  return { kind: 'unknown', because };
}
