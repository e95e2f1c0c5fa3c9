// The installed package ships the declarations of this file, so it imports only files that ship with it.
import type { Reason } from '@moult/service';
import type { ChangeResult, NextStep } from './results.js';

/** The details of a {@link ClusterError}. */
export interface ClusterFailure {
  /** Stable codes, such as `halted` or `stale-plan`. */
  readonly reasons: readonly Reason[];
  /** The command line's exit code: 1 invalid input or a bug, 3 an operator must act, 4 refused, 130 interrupted. */
  readonly exitCode: number;
  readonly next: NextStep | null;
  /** The runs and reports up to the failure. */
  readonly result: ChangeResult;
}

/** A command was refused, failed, or stopped before its end. `cause` is absent if the command has printed why it stopped. */
export class ClusterError extends Error implements ClusterFailure {
  override readonly name = 'ClusterError';
  readonly reasons: readonly Reason[];
  readonly exitCode: number;
  readonly next: NextStep | null;
  readonly result: ChangeResult;

  constructor(message: string, failure: ClusterFailure, options?: { readonly cause?: unknown }) {
    super(message, options);
    this.reasons = failure.reasons;
    this.exitCode = failure.exitCode;
    this.next = failure.next;
    this.result = failure.result;
  }
}
