import type { CheckPoint, PausingCheck } from '../model/check.js';
import type { PendingUndo } from '../model/service-call.js';
import type { Deadlines } from '../model/settings.js';
import type { StepName, Subject } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';
import type { Effect, Result } from './effect.js';
import type { Halt } from './halt.js';
import type { RootProgress } from './root-progress.js';

/** The state of one step. Times come from journal entries. */
export type StepState =
  | { readonly kind: 'started'; readonly at: number }
  | {
      readonly kind: 'intended' | 'acted';
      readonly at: number;
      /** When the step's last call returned. Omitted if none has. */
      readonly answeredAt?: number;
      readonly effect: Effect;
      readonly result: Result;
    }
  | { readonly kind: 'passed'; readonly at: number; readonly effect: Effect | null; readonly result: Result };

/** A node's stage in the run: not yet touched, down (stopped by the run, or still being created), or verified healthy again. */
export type Stage = 'before' | 'out' | 'proven';

/** The progress of one subject: a node, or the run's opening or closing phase. */
export interface SubjectProgress {
  readonly stage: Stage;
  readonly steps: Readonly<Partial<Record<StepName, StepState>>>;
  /** The attempt number of each step; 1 unless it was reopened. Each attempt has its own idempotency tokens. */
  readonly attempts: Readonly<Partial<Record<StepName, number>>>;
  /** The attempts made before the last resume, which do not count against the limit. */
  readonly forgiven: Readonly<Partial<Record<StepName, number>>>;
  /** The first call of each step that had to be repeated. For `set-guard`, it holds the service's settings from before the run changed them. */
  readonly first: Readonly<Partial<Record<StepName, Effect>>>;
  /** Present only while or after the node's root volume is replaced. */
  readonly root?: RootProgress;
}

/** The state of the run as a whole. */
export type Phase =
  | { readonly kind: 'running' }
  | { readonly kind: 'paused'; readonly because: string; readonly check?: PausingCheck }
  | { readonly kind: 'halted'; readonly halt: Halt }
  | { readonly kind: 'aborting'; readonly because: string; readonly after: Halt | null }
  | { readonly kind: 'finished'; readonly outcome: 'done' | 'aborted'; readonly left: readonly string[] };

/**
 * The last journaled state of a user-defined check. If an operator resumed the run after it, `by` is the operator and `says` is their
 * reason.
 */
export interface CheckState {
  readonly point: CheckPoint;
  readonly result: 'continue' | 'wait' | 'failed' | 'paused' | 'resumed';
  readonly says: string;
  readonly by: string;
  readonly at: number;
}

/** The state of a run, computed by replaying its journal. A runner needs nothing else to resume. */
export interface Progress {
  readonly next: number;
  readonly plan: Plan | null;
  /** When the plan was accepted. It distinguishes two runs of an identical plan. */
  readonly acceptedAt: number;
  readonly phase: Phase;
  /** The runner that most recently started or took over the run. No other runner may continue. */
  readonly runner: { readonly by: string; readonly epoch: number } | null;
  /** When a runner last started or took over the run, or the phase last changed. */
  readonly attachedAt: number;
  /** When an operator or a check last let the run continue, which restarts the deadlines. Omitted if that never happened. */
  readonly resumedAt?: number;
  /** When an operator last resumed the run from a halt, having fixed its cause. Omitted if that never happened. */
  readonly fixedAt?: number;
  /** The gates that had failed for good in that halt. */
  readonly fixedGates?: readonly string[];
  /** When an operator last resumed the run from a halt at a failed member. Omitted if that never happened. */
  readonly curedAt?: number;
  /** How often the run was aborted. Omitted if it never was. */
  readonly aborts?: number;
  /** The deadlines that an operator has raised above the plan's. */
  readonly deadlinesMs?: Deadlines;
  /** The setting `memberMs`, if an operator has raised it above the plan's. */
  readonly memberMs?: number;
  /** The state of each check, by `checkKey`. Omitted until a check has a result. */
  readonly checks?: Readonly<Record<string, CheckState>>;
  /** The service's calls that must still be undone, oldest first. Omitted if there never were any. */
  readonly undos?: readonly PendingUndo[];
  /** The entries of `undos` at which the end of the run has halted. */
  readonly failedUndos?: readonly PendingUndo[];
  readonly subjects: Readonly<Record<Subject, SubjectProgress>>;
}

/** The progress of an empty journal. */
export const nothingYet: Progress = {
  next: 0,
  plan: null,
  phase: { kind: 'running' },
  runner: null,
  acceptedAt: 0,
  attachedAt: 0,
  subjects: {},
};

const untouched: SubjectProgress = { stage: 'before', steps: {}, attempts: {}, forgiven: {}, first: {} };

/** A subject's progress; the initial state if the journal does not mention it yet. */
export function subjectOf(progress: Progress, subject: Subject): SubjectProgress {
  return progress.subjects[subject] ?? untouched;
}

/** The current attempt number of a step, starting at 1. */
export function attemptOf(subject: SubjectProgress, step: StepName): number {
  return subject.attempts[step] ?? 1;
}

/** Whether a step of a subject has passed. */
export function hasPassed(progress: Progress, subject: Subject, step: StepName): boolean {
  return subjectOf(progress, subject).steps[step]?.kind === 'passed';
}

/** Whether a node has passed the last step of its strategy. */
export function isFinished({ steps }: SubjectProgress): boolean {
  return (steps['retire-old'] ?? steps['finish-restart'])?.kind === 'passed';
}
