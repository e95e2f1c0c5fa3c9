import { StandardRetryStrategy } from '@smithy/core/retry';

type Retry = StandardRetryStrategy['refreshRetryTokenForRetry'];

interface Fault {
  readonly $metadata?: { readonly clockSkewCorrected?: boolean; readonly httpStatusCode?: number };
}

/**
 * The retry strategy for mutating calls: no retries, except one after a rejection for clock skew. AWS rejects signatures from a clock that
 * is more than five minutes off, and the client learns the correct time from that response. Only a 4xx response proves that the call had no
 * effect.
 */
export class ClockSkewRetry extends StandardRetryStrategy {
  constructor() {
    super({ maxAttempts: 2 });
  }

  override refreshRetryTokenForRetry(...[token, info]: Parameters<Retry>): ReturnType<Retry> {
    const { clockSkewCorrected, httpStatusCode = 0 } = ((info.error ?? {}) as Fault).$metadata ?? {};
    const isRefused = httpStatusCode >= 400 && httpStatusCode < 500;
    if (clockSkewCorrected === true && isRefused) return super.refreshRetryTokenForRetry(token, info);
    return Promise.reject(new Error('The AWS SDK must not retry a mutating call.'));
  }
}
