/** The state of a service's data, which can be bad although every member is healthy. No gate reads it, so it never blocks its own repair. */
export interface DataHealth {
  /** The totals, such as `120 partitions, 0 offline`. Omitted if they are unknown. */
  readonly summary?: string;
  readonly findings: readonly DataFinding[];
}

/** A problem of the data, or a change to it that is under way. */
export interface DataFinding {
  /** Identifies the check, such as `offline-partitions`. */
  readonly name: string;
  /** `unavailable`: clients cannot use some of the data. `unknown`: the check could not be made. */
  readonly severity: 'unavailable' | 'unknown' | 'warning';
  /** Present if the finding is about one member. */
  readonly node?: string;
  readonly message: string;
}
