import type { S3Client } from '@aws-sdk/client-s3';
import type { Held, Lease, LeaseAnswer } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { Objects, type Condition, type ObjectLocation, type StoredObject } from './objects.js';
import { parseRecord } from './stored-record.js';

/** Unknown keys are kept while the lease has the same holder. */
const documentSchema = z.looseObject({
  version: z.literal(1),
  state: z.enum(['held', 'released']),
  holder: z.string().min(1),
  epoch: z.int().positive(),
  /** The lease's duration from the time it was written (ms). */
  ms: z.int().positive(),
  /** The expiry on the holder's own clock, which is meaningless to other runners. */
  until: z.number(),
});

type Document = z.infer<typeof documentSchema>;

/**
 * The extra time (ms) before an expired lease may be taken. S3 truncates its timestamps to seconds, and its servers' clocks may differ by
 * another second.
 */
const marginMs = 2_000;

/**
 * A lease in one S3 object, changed only by conditional writes.
 *
 * Clocks of different computers are never compared. Other runners judge expiry by S3's clock alone: the response's `Date` against the
 * object's `Last-Modified`. The holder counts on its own clock from *before* it sent the write, so it always stops before another runner
 * may start, provided that both clocks run at the same rate.
 *
 * A released lease is kept as an object, because the next holder's epoch must be higher.
 */
export class S3Lease implements Lease {
  readonly #objects: Objects;
  readonly #name: string;
  readonly #now: () => number;

  /** `now` is the run's clock (ms), against which `until` is compared. It must include the time that the computer spends asleep. */
  constructor(s3: S3Client, place: ObjectLocation & { readonly name: string }, now: () => number) {
    this.#objects = new Objects(s3, place);
    this.#name = place.name;
    this.#now = now;
  }

  async acquire(holder: string, ms: number): Promise<LeaseAnswer> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return this.#write({ holder, epoch: 1, ms }, { kind: 'absent' });
    const current = this.#parsed(stored);
    if (this.#leftOf(current, stored) > 0) return this.#taken(current, stored);
    const next = { holder, epoch: current.epoch + 1, ms };
    return this.#write(next, { kind: 'unchanged', etag: stored.etag });
  }

  async renew(held: Held, ms: number): Promise<LeaseAnswer> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return nobody(this.#now());
    const current = this.#parsed(stored);
    // An expired lease that no other runner has taken may still be renewed; the conditional write decides.
    if (!isFor(current, held)) return this.#taken(current, stored);
    return this.#write({ ...current, ms }, { kind: 'unchanged', etag: stored.etag });
  }

  async check(held: Held): Promise<LeaseAnswer> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return nobody(this.#now());
    const current = this.#parsed(stored);
    const isMine = isFor(current, held) && current.until > this.#now();
    return isMine ? { kind: 'held', held: heldOf(current) } : this.#taken(current, stored);
  }

  /** The current holder; null if the lease is released or has expired. Changes nothing. */
  async holder(): Promise<string | null> {
    const stored = await this.#objects.read(this.#name);
    if (stored === null) return null;
    const current = this.#parsed(stored);
    return this.#leftOf(current, stored) <= 0 ? null : current.holder;
  }

  /** Never throws, because a lease that is not released expires by itself. */
  async release(held: Held): Promise<void> {
    try {
      const stored = await this.#objects.read(this.#name);
      if (stored === null) return;
      const current = this.#parsed(stored);
      if (!isFor(current, held)) return;
      const body = JSON.stringify({ ...current, state: 'released' } satisfies Document);
      await this.#objects.write(this.#name, body, { kind: 'unchanged', etag: stored.etag });
    } catch {
      return;
    }
  }

  async #write(next: Pick<Document, 'holder' | 'epoch' | 'ms'>, condition: Condition): Promise<LeaseAnswer> {
    const { holder, epoch, ms } = next;
    const until = this.#now() + ms;
    const document: Document = { version: 1, state: 'held', ...next, until };
    const outcome = await this.#objects.write(this.#name, JSON.stringify(document), condition);
    if (outcome === 'written') return { kind: 'held', held: { holder, epoch, until } };
    const stored = await this.#objects.read(this.#name);
    return stored === null ? nobody(this.#now()) : this.#taken(this.#parsed(stored), stored);
  }

  #parsed(stored: StoredObject): Document {
    return parseRecord(this.#objects.name(this.#name), stored.body, documentSchema).value;
  }

  /** The milliseconds until another runner may take the lease, on S3's clock. */
  #leftOf(current: Document, { writtenAt, readAt }: StoredObject): number {
    return current.state === 'released' ? 0 : writtenAt + current.ms + marginMs - readAt;
  }

  #taken(current: Document, stored: StoredObject): LeaseAnswer {
    const by = current.state === 'released' ? 'nobody' : current.holder;
    return { kind: 'taken', by, until: this.#now() + Math.max(0, this.#leftOf(current, stored)) };
  }
}

function isFor({ state, holder, epoch }: Document, held: Held): boolean {
  return state === 'held' && holder === held.holder && epoch === held.epoch;
}

function heldOf({ holder, epoch, until }: Document): Held {
  return { holder, epoch, until };
}

function nobody(now: number): LeaseAnswer {
  return { kind: 'taken', by: 'nobody', until: now };
}
