import type { Decision } from '../decide/decision.js';
import type { Fact } from '../journal/fact.js';
import { isMemberFailure } from '../journal/halt.js';
import type { Progress } from '../journal/progress.js';

/** Converts a decision to the fact that records it in the journal. */
export function factOf(decision: Exclude<Decision, { kind: 'wait' | 'act' | 'stop' }>): Fact {
  switch (decision.kind) {
    case 'start':
      return { kind: 'step-started', subject: decision.subject, step: decision.step };
    case 'pass':
      return { ...decision, kind: 'step-passed' };
    case 'reopen':
      return { ...decision, kind: 'step-reopened' };
    case 'halt':
      return { kind: 'halted', halt: decision.halt };
    case 'finish':
      return { kind: 'finished', outcome: decision.outcome, left: decision.left };
  }
}

/**
 * The fact that repeats an abort which has just halted at a failed member, or null. The second abort skips the step that halted, so one
 * request ends the run, and the gate is never passed.
 */
export function continueAbort({ phase: before }: Progress, { phase: after }: Progress): Fact | null {
  if (before.kind !== 'aborting' || after.kind !== 'halted' || !isMemberFailure(after.halt)) return null;
  // A step that an abort cannot skip would halt it again.
  const isRepeated = before.after?.subject === after.halt.subject && before.after.step === after.halt.step;
  return isRepeated ? null : { kind: 'aborted', because: before.because };
}
