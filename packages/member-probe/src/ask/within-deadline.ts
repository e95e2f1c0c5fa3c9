import { type Asked, MemberRefused, MemberSilent, MemberUnreadable } from './errors.js';
import { linkedSignal } from './linked-signal.js';
import { untilAborted } from './until-aborted.js';

/** Options of every client call. */
export interface CallOptions {
  /** Ends the call; the promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Milliseconds until an unanswered call is given up, the reading of the answer included. */
  readonly deadlineMs?: number;
  /** Called right before the question is sent; throwing there keeps it from being sent, and the error is passed on. */
  readonly beforeSend?: () => void;
}

/** Call options with the client's default deadline applied. */
type Bounded = Pick<CallOptions, 'signal'> & { readonly deadlineMs: number };

/**
 * Runs one question within its deadline, and turns everything that can go wrong into one of three errors. The deadline
 * covers all of it, so a body that never ends does not outlive it.
 */
export async function withinDeadline<T>(
  asked: Asked,
  { signal: outer, deadlineMs }: Bounded,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const limit = linkedSignal(outer, deadlineMs);
  const { signal } = limit;
  try {
    // A transport that ignores its signal must not delay the caller past the deadline.
    return await untilAborted(work(signal), signal);
  } catch (error) {
    outer?.throwIfAborted();
    if (error instanceof NotSent) throw error.cause;
    if (error instanceof MemberRefused || error instanceof MemberUnreadable) throw error;
    throw new MemberSilent(asked, signal.aborted ? 'deadline' : 'connection', deadlineMs, error);
  } finally {
    limit.release();
  }
}

/** Carries the caller's own objection past the errors that speak of a member. */
class NotSent extends Error {}

/** Runs `beforeSend`, which checks the lease. Call it within {@link withinDeadline}, right before sending. */
export function aboutToSend({ beforeSend }: CallOptions): void {
  try {
    beforeSend?.();
  } catch (cause) {
    throw new NotSent('not sent', { cause });
  }
}
