import { randomBytes } from 'node:crypto';

/** The longest life of a session token in seconds: six hours (EC2 user guide, "Use IMDSv2"). */
export const maxTtlSeconds = 21_600;

/** The session tokens of one metadata service. A token is valid only on the instance that requested it. */
export interface Tokens {
  issue(instanceId: string, ttlSeconds: number): string;
  /** Returns the token's remaining lifetime in whole seconds; undefined if it is invalid for this instance. */
  remaining(instanceId: string, token: string): number | undefined;
}

/** The maximum number of stored tokens. The oldest are evicted, so that a guest cannot exhaust memory. */
const capacity = 10_000;

/** Creates a token store. `now` returns milliseconds since the epoch. */
export function createTokens(now: () => number): Tokens {
  const issued = new Map<string, { readonly instanceId: string; readonly expires: number }>();
  return {
    issue: (instanceId, ttlSeconds) => {
      const oldest = issued.size >= capacity ? issued.keys().next().value : undefined;
      if (oldest !== undefined) issued.delete(oldest);
      const token = randomBytes(40).toString('base64url');
      issued.set(token, { instanceId, expires: now() + ttlSeconds * 1000 });
      return token;
    },
    remaining: (instanceId, token) => {
      const one = issued.get(token);
      const left = one?.instanceId === instanceId ? Math.ceil((one.expires - now()) / 1000) : 0;
      return left > 0 ? left : undefined;
    },
  };
}
