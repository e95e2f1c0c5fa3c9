/** A problem that monitoring should report, although every member may be healthy. No gate reads it. */
export interface ServiceAlert {
  /** Identifies the check, such as `failover-paused`. */
  readonly kind: string;
  /** `critical`: a person must act now. */
  readonly severity: 'critical' | 'warning';
  /** The node or the slot that it concerns. Omit if it concerns the cluster. */
  readonly subject?: string;
  /** Whole sentences, with the remedy. */
  readonly message: string;
  /** The estimated time until the damage is done. Omit if there is no estimate. */
  readonly secondsLeft?: number;
}
