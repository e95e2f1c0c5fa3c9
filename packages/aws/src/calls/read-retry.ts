import { StandardRetryStrategy } from '@smithy/core/retry';

type Retry = StandardRetryStrategy['refreshRetryTokenForRetry'];

/**
 * The number of attempts for a read that fails for any reason but throttling. Two attempts survive a lost packet, and still fit within the
 * engine's call timeout (`callMs`) if both time out.
 */
const attempts = 2;

/**
 * The attempts for a throttled read. Throttling errors return immediately, so with backoffs of at most 1, 2, 3, 3 and 3 s, six attempts and
 * a final timeout still fit within the engine's call timeout (`callMs`).
 */
const attemptsWhenThrottled = 6;

/** The longest wait between two tries, in milliseconds. */
const longestWaitMs = 3_000;

/** Exponential backoff with full jitter, so that throttled clients do not retry at the same moment. */
function shortBackoff(): { setDelayBase(ms: number): void; computeNextBackoffDelay(retry: number): number } {
  let baseMs = 0;
  return {
    setDelayBase: (ms) => void (baseMs = ms),
    computeNextBackoffDelay: (retry) => Math.random() * Math.min(baseMs * 2 ** retry, longestWaitMs),
  };
}

/** The retry strategy for read-only calls: up to six attempts when throttled, and two otherwise. */
export class ReadRetry extends StandardRetryStrategy {
  constructor() {
    super({ maxAttempts: attemptsWhenThrottled, backoff: shortBackoff() });
  }

  override refreshRetryTokenForRetry(...[token, info]: Parameters<Retry>): ReturnType<Retry> {
    if (info.errorType !== 'THROTTLING' && token.getRetryCount() + 1 >= attempts) {
      return Promise.reject(new Error(`${attempts} attempts were made.`));
    }
    return super.refreshRetryTokenForRetry(token, info);
  }
}
