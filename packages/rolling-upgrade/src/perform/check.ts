import type { Progress } from '../journal/progress.js';
import type { CheckPoint, PlannedCheck } from '../model/check.js';
import type { Plan } from '../plan/plan.js';
import type { RunEnd } from './events.js';

/** The input of a check. */
export interface CheckEvent {
  readonly at: CheckPoint;
  /** The node that is checked. Omitted for check points that concern the whole cluster. */
  readonly node?: string;
  readonly plan: Plan;
  readonly progress: Progress;
  /** Milliseconds since the epoch. */
  readonly now: number;
  /** How the run stopped or is about to end. Only at `run-halt` and `run-end`. */
  readonly end?: RunEnd;
  /** Present if this check paused the run at this same point earlier, and an operator has resumed the run since. */
  readonly resumed?: { readonly by: string; readonly because: string };
}

/** The result of a check. `wait` repeats the check later; `pause` stops the run at its next safe point. */
export interface CheckResult {
  readonly kind: 'continue' | 'wait' | 'pause';
  /** The message to journal. Truncated to 1,000 characters. */
  readonly says: string;
  /** With `pause`: requests a rollback, which the caller of the run performs. */
  readonly rollback?: true;
}

/** One execution of a check. The run polls it, so that the lease is renewed meanwhile. */
export interface RunningCheck {
  /** Null until the check has finished. */
  result(): CheckResult | null;
  /** Stops the execution. Also called after it has finished. */
  cancel(): void;
}

/**
 * A user-defined check: a condition outside the cluster that a run waits for, or a notification. It may run more than once for the same
 * event. Times are milliseconds.
 */
export interface Check extends PlannedCheck {
  /** The timeout of one execution. */
  readonly deadlineMs: number;
  /** The interval between executions after `wait`. */
  readonly retryMs: number;
  /** The run pauses if the check has answered `wait` for this long. */
  readonly waitMs: number;
  /** How long a passing result stays valid, both before the node is stopped and during its bake time. Default: it does not expire. */
  readonly freshMs?: number;
  start(event: CheckEvent): RunningCheck;
}
