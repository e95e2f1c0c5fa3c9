import { poll as pollUntil, type PollOptions, type PollResult } from '@moult/service';
import { isFatalAwsError } from './fatal.js';

export { DeadlinePassed, type PollOptions, type PollResult } from '@moult/service';

/** Polls AWS until the result is there. Unless `isFatal` is given, errors of credentials and permissions end the wait. */
export function poll<T>(
  attempt: (signal: AbortSignal) => Promise<PollResult<T>>,
  options: PollOptions,
): Promise<T> {
  return pollUntil(attempt, { ...options, isFatal: options.isFatal ?? isFatalAwsError });
}
