import type { Effect, Result } from '../journal/effect.js';
import type { Halt } from '../journal/halt.js';
import type { Verdict } from '../journal/verdict.js';
import type { StepName, Subject } from '../model/step-name.js';

/** The next action of a run, as plain data. */
export type Decision =
  | { readonly kind: 'start'; readonly subject: Subject; readonly step: StepName }
  | {
      readonly kind: 'act';
      readonly subject: Subject;
      readonly step: StepName;
      readonly attempt: number;
      readonly effect: Effect;
      /** `again`: the journal already records this call as intended, without an outcome, so it is not recorded twice. */
      readonly intention: 'new' | 'again';
      /** Whether a newly journaled call is made immediately, or only after one more observation. */
      readonly acts: 'on-this-look' | 'on-a-fresh-look';
    }
  | {
      readonly kind: 'pass';
      readonly subject: Subject;
      readonly step: StepName;
      readonly says: string;
      /** Data to record in the journal with the passed step. */
      readonly result?: Result;
    }
  | {
      readonly kind: 'reopen';
      readonly subject: Subject;
      readonly step: StepName;
      readonly attempt: number;
      readonly because: string;
      /** Set if EC2 refused to reattach the old root volume during a rollback, so that the step is retried with that volume's snapshot. */
      readonly retry?: 'by-snapshot';
    }
  | { readonly kind: 'wait'; readonly waits: readonly Wait[] }
  | { readonly kind: 'halt'; readonly halt: Halt }
  | { readonly kind: 'finish'; readonly outcome: 'done' | 'aborted'; readonly left: readonly string[] }
  | { readonly kind: 'stop'; readonly because: 'finished' | 'halted' | 'paused' | 'interrupted' };

/** The unmet conditions that a step is waiting for. */
export interface Wait {
  readonly subject: Subject;
  readonly step: StepName;
  readonly for: readonly Verdict[];
  /** Set once the step's bake time has restarted. */
  readonly restarts?: Restarts;
}

/** How often a bake time has restarted, and the reason for the last time. */
interface Restarts {
  readonly count: number;
  readonly because: string;
}

/** Consecutive successful observations of a step that must stay healthy for some time. After a failed one, it has no passes. */
export interface Streak {
  readonly passes: number;
  readonly since: number;
  readonly last: number;
  readonly restarts?: Restarts;
}

/**
 * The consecutive successful observations of each node. They are not journaled: nothing is observed while the runner is down, so counting
 * restarts with it.
 */
export type Watch = Readonly<Record<Subject, Streak>>;

/** A decision, and the updated counts of consecutive successful observations to pass to the next `decide` call. */
export interface Decided {
  readonly decision: Decision;
  readonly watch: Watch;
}
