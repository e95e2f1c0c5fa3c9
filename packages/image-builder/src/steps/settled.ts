import type { Leftover } from './leftovers.js';

/**
 * How long (ms) an image of a dead build must stay tagged as unpublished before it is removed. It may have been published just before the
 * build died, and tags are eventually consistent (https://docs.aws.amazon.com/ec2/latest/devguide/eventual-consistency.html). EC2
 * guarantees no bound; an image removed by mistake is rebuilt.
 */
export const settleMs = 5_000;

/** Tracks when each leftover image or snapshot was first seen, and whether `settleMs` has passed since. */
export class Settled {
  readonly #since = new Map<string, number>();

  has({ kind, id }: Leftover, nowMs: number): boolean {
    if (kind !== 'image' && kind !== 'snapshot') return true;
    const since = this.#since.get(id) ?? nowMs;
    this.#since.set(id, since);
    return nowMs - since >= settleMs;
  }
}
