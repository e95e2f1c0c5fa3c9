import type { Call, Outcome, ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from './connection.js';

/** A change that completes an upgrade and rules out a rollback. */
export interface PendingFinalization {
  /** The version that the service is finalized to, such as `8.0`. It is recorded, and passed to {@link Finalization.apply}. */
  readonly target: string;
  /** Completes the message "Finalizing will …": `raise featureCompatibilityVersion from 7.0 to 8.0`. */
  readonly change: string;
  /** A sentence that says what is no longer possible after finalizing. */
  readonly consequence: string;
}

/** The capability to finalize an upgrade. It is never part of the upgrade itself. */
export interface Finalization {
  /** How long the command waits for the change (ms), from the last new message of an `again`. Default: five minutes. */
  readonly deadlineMs?: number;
  /**
   * Returns the finalization that is pending for the newest version that a member runs; null once every responding member is finalized.
   * Pure.
   */
  pending(seen: ObservedService): PendingFinalization | null;
  /**
   * Makes the change; must be idempotent, and must complete a partly applied change. Called only while every member is healthy and runs the
   * same version, so a partly applied change must not make a member unhealthy. `refused` promises that the call changed nothing; `again`
   * and `unknown` are retried.
   */
  apply(connection: ClusterConnection, target: string, call: Call): Promise<Outcome>;
}
