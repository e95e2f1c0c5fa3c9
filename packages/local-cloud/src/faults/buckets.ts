import { tollsOf, type Limit } from './limits.js';

/** The token count of each rate limit bucket, with the time of its last update (ms). An absent bucket is full. */
export type Buckets = ReadonlyMap<string, { readonly tokens: number; readonly at: number }>;

/** The result of checking a request against the rate limits. */
export interface Passage {
  readonly allowed: boolean;
  /** The bucket that had too few tokens, if the request was refused. */
  readonly short?: string;
  readonly buckets: Buckets;
}

/** The parts of an EC2 request that rate limits depend on. */
export interface LimitedCall {
  readonly action: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** The request time in milliseconds. */
  readonly at: number;
}

/**
 * Takes a request's tokens from all of its buckets, or from none if one is short. AWS: "If you exceed a specific bucket limit for an API, …
 * the action of the API is limited even though you have not reached the total API throttle limit."
 */
export function pass(buckets: Buckets, call: LimitedCall, scale: number): Passage {
  const after = new Map(buckets);
  for (const { bucket, limit, tokens } of tollsOf(call.action, call.parameters)) {
    const scaled = { capacity: Math.max(1, limit.capacity * scale), perSecond: limit.perSecond * scale };
    const there = filled(buckets.get(bucket), scaled, call.at);
    // Cap the cost at the bucket's capacity, as EC2 does, because a larger request could never pass.
    const needed = Math.min(tokens, scaled.capacity);
    if (there < needed) return { allowed: false, short: bucket, buckets };
    after.set(bucket, { tokens: there - needed, at: call.at });
  }
  return { allowed: true, buckets: after };
}

function filled(
  bucket: { readonly tokens: number; readonly at: number } | undefined,
  { capacity, perSecond }: Limit,
  now: number,
): number {
  if (bucket === undefined) return capacity;
  const elapsed = Math.max(0, now - bucket.at) / 1000;
  return Math.min(capacity, bucket.tokens + elapsed * perSecond);
}
