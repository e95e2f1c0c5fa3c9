/** A held lease. `epoch` increases with every new holder, and serves as a fencing token. */
export interface Held {
  readonly holder: string;
  readonly epoch: number;
  readonly until: number;
}

/** The result of a lease operation: the lease, or its other holder. */
export type LeaseAnswer =
  | { readonly kind: 'held'; readonly held: Held }
  | { readonly kind: 'taken'; readonly by: string; readonly until: number };

/** A lease that allows only one runner to act at a time. Times are in milliseconds, on the store's clock or one close to it. */
export interface Lease {
  /** Acquires the lease if it is free or expired, and increments the epoch. A holder's name must be unique to one process. */
  acquire(holder: string, ms: number): Promise<LeaseAnswer>;
  /** Extends the lease, if the caller still holds it. */
  renew(held: Held, ms: number): Promise<LeaseAnswer>;
  /** Checks with the store that the caller still holds the lease. Called right before every effect. */
  check(held: Held): Promise<LeaseAnswer>;
  /** Releases the lease. Does nothing if another runner holds it. */
  release(held: Held): Promise<void>;
}
