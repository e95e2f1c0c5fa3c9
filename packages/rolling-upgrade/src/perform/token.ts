import { digest } from '../plan/hash.js';

/**
 * The idempotency token of a call: equal for retries within an attempt, and different for the next attempt. It includes the time at which
 * the plan was accepted, so that an identical plan after an abort does not get an instance that the aborted run terminated. 32 hex digits;
 * EC2 allows 64 characters.
 */
export function tokenOf(
  run: { readonly plan: string; readonly acceptedAt: number },
  subject: string,
  step: string,
  attempt: number,
): string {
  return digest([run.plan, run.acceptedAt, subject, step, attempt]).slice(0, 32);
}
