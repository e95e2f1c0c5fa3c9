import type { Decision } from '../decide/decision.js';
import type { Fact } from '../journal/fact.js';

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
