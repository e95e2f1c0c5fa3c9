import type { TransportAnswer } from '../transport/transport.js';
import { type MemberRequest, MemberRefused, MemberSilent, MemberUnreadable } from './errors.js';
import { linkedSignal } from './linked-signal.js';
import { awaitUnlessAborted } from './until-aborted.js';

/** Options of every client call. */
export interface CallOptions {
  /** Ends the call; the promise then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** The call's timeout in milliseconds, including the time to read the response. */
  readonly deadlineMs?: number;
  /** Called right before the request is sent. If it throws, nothing is sent and the call rejects with that error. */
  readonly beforeSend?: () => void;
  /** Called whenever the response's body receives data. With it, the deadline limits only the time without data. */
  readonly onProgress?: () => void;
}

/** Call options with the client's default deadline applied. */
type Bounded = Pick<CallOptions, 'signal'> & { readonly deadlineMs: number };

/**
 * Runs one request within its deadline, which also covers reading the body. Failures become `MemberSilent`, `MemberRefused` or
 * `MemberUnreadable`. `work` may restart the deadline.
 */
export async function withinDeadline<T>(
  asked: MemberRequest,
  { signal: outer, deadlineMs }: Bounded,
  work: (signal: AbortSignal, restart: () => void) => Promise<T>,
): Promise<T> {
  const limit = linkedSignal(outer, deadlineMs);
  const { signal } = limit;
  try {
    // A transport that ignores its signal must not delay the caller past the deadline.
    return await awaitUnlessAborted(work(signal, limit.restart), signal);
  } catch (error) {
    outer?.throwIfAborted();
    if (error instanceof NotSent) throw error.cause;
    if (error instanceof MemberRefused || error instanceof MemberUnreadable) throw error;
    throw new MemberSilent(asked, signal.aborted ? 'deadline' : 'connection', deadlineMs, error);
  } finally {
    limit.release();
  }
}

/** Passes on a download's chunks. If the call has `onProgress`, each chunk is reported and restarts the deadline. */
export function watchDownload(
  answer: TransportAnswer,
  { onProgress }: CallOptions,
  restart: () => void,
): TransportAnswer {
  if (onProgress === undefined) return answer;
  async function* readChunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of answer.body) {
      restart();
      onProgress?.();
      yield chunk;
    }
  }
  return { ...answer, body: readChunks() };
}

/** The options of a download, which may take any time but fails after `stallMs` without data. A caller's own deadline limits all of it. */
export function downloadOptions(
  options: CallOptions,
  stallMs: number,
): CallOptions & { readonly deadlineMs: number } {
  const { deadlineMs = stallMs, onProgress = () => undefined } = options;
  return options.deadlineMs === undefined
    ? { ...options, deadlineMs, onProgress }
    : { ...options, deadlineMs };
}

/** Wraps an error from `beforeSend`, so that it is not converted into an error about the member. */
class NotSent extends Error {}

/** Runs `beforeSend`, which checks the lease. Call it within {@link withinDeadline}, right before sending. */
export function aboutToSend({ beforeSend }: CallOptions): void {
  try {
    beforeSend?.();
  } catch (cause) {
    throw new NotSent('not sent', { cause });
  }
}
